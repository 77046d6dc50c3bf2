# Wrong programs whose defect is easy to miss, or to blame on something else.
prepare: |
  mkdir done
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
cases:
  two-mysql-databases:
    why: A crash before the ack charges twice.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'two_databases.py:17'}
    run: |
      start_mariadb
      mariadb --no-defaults -h127.0.0.1 -P"$DB_PORT" -e 'CREATE DATABASE books; CREATE TABLE books.charges (id text)'
      orders --only 'before the ack' -- python two_databases.py
  timeout-on-wall-clock:
    why: The order is acknowledged while its stalled write is still open.
    truth: {verdict: NOT SAFE, hazard: crash, cause: acked-early, line: 'shop.py:19'}
    run: BUG=wall-clock orders -- python deadlines.py
  timeout-in-single-thread:
    why: An alarm interrupts a stalled write, and the order is acknowledged without it.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'shop.py:19'}
    run: BUG=alarm orders -- python deadlines.py
  rare-work-of-slow-handler:
    why: A crash between the two transactions of the move erases the earlier orders.
    truth: {verdict: NOT SAFE, hazard: crash, cause: erased, line: 'slow_archive.py:20'}
    run: |
      orders --probe 'shop.db: SELECT id FROM orders UNION SELECT id FROM archive' -- python slow_archive.py
  fails-halfway-and-acks:
    why: The message has no amount, so no payment is ever stored.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: error-swallowed, line: 'halfway.py:13'}
    run: orders -- python halfway.py
  probe-reads-unnamed-log:
    why: An order whose line cannot be written is acknowledged anyway.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'journal.py:9'}
    run: |
      touch payments.log; echo 'sort -u payments.log' >paid.sh
      KEEP_PROBES=1 orders --probe 'exec: sh paid.sh' -- python journal.py
  redelivery-changes-a-value:
    why: The redelivery is handled again, and its update differs from the insert.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'labels.py:8'}
    run: orders --only 'before the ack' -- python labels.py
  stuck-beside-older-error:
    why: After a broken connection the program sleeps for ever. Its refused event has nothing to do with that.
    truth: {verdict: NOT SAFE, hazard: connection, cause: not-consuming, line: none}
    run: need node; ORDER='order-{n}' orders --skip crash,shutdown,errors -- node older_error.js
  mail-without-lock:
    why: Two instances both find no mark, and both send the mail.
    source: https://github.com/postalserver/postal/issues/2222
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'unlocked_mail.py:15'}
    quick: true
    run: orders --mock "smtp://127.0.0.1:$SMTP_PORT" --skip crash,shutdown,connection,errors -- python unlocked_mail.py
