# Web services and webhooks.
prepare: |
  mkdir done
  POST="POST http://127.0.0.1:$HTTP_PORT/"
  call() { mqlab test --request "$POST" "$@"; }
  outbox() {
    start_postgres
    kafka --create events --request "$POST" --message "$ORDER" --probe "$PG: SELECT id FROM orders" -- python outbox.py
  }
  failed_then_paid() {
    start_postgres
    call --retry --message '{"type": "failed", "id": "order-{n}"}' --next '{"type": "paid", "id": "order-{n}"}' "$@"
  }
  payment_states() {
    failed_then_paid --seed "$PG: INSERT INTO orders VALUES ('order-{n}', 'pending')" \
      --probe "$PG: SELECT id FROM orders WHERE state = 'paid'" -- python payment_states.py
  }
  webhook() { start_postgres; call --retry --message "$ORDER" --probe "$PG: SELECT cart FROM purchases" -- python webhook.py; }
cases:
  late-failure-undoes-payment:
    why: The late webhook of a failed attempt overwrites the state "paid".
    source: https://github.com/NEARBuilders/nearmerch.com/issues/209
    truth: {verdict: NOT SAFE, hazard: order, cause: out-of-order, line: 'payment_states.py:18'}
    run: BUG=any-state payment_states
  late-failure-undoes-payment-fixed:
    why: Each event changes only the states that may precede it.
    truth: {verdict: SAFE}
    run: payment_states
  refused-failure-comes-late:
    why: The webhook of a failed attempt is refused, so its retry comes after the payment, and overwrites the state "paid".
    truth: {verdict: NOT SAFE, hazard: order, cause: out-of-order, line: 'early_failure.py:21'}
    run: BUG=1 failed_then_paid -- python early_failure.py
  refused-failure-comes-late-fixed:
    why: The failed attempt is accepted, and leaves a paid order alone.
    truth: {verdict: SAFE}
    run: failed_then_paid -- python early_failure.py
  mail-line-by-line:
    why: The relay repeats a mail until the server has taken it, so a crash before its mark sends the mail twice. It has no timeout.
    truth: {verdict: NOT SAFE, hazard: effects, cause: post-repeated, line: 'mail.py:30'} # an extra mail always counts
    run: |
      KEEP_PROBES=1 call --server "$SMTP_PORT: python -m sinks" --message 'order-{n}' --instances 1 \
        --probe 'shop.db: SELECT id FROM orders' --probe 'exec: touch mails.txt; sort -u mails.txt' -- python mail.py
  outbox-batch-without-reports:
    why: Rows are deleted as soon as the Kafka client has buffered their events.
    source: https://github.com/abpframework/abp/issues/24340
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'outbox.py:66'}
    run: BUG=no-reports POOL=4 outbox
  outbox-batch-without-reports-fixed:
    why: Only rows with a good delivery report are deleted.
    truth: {verdict: SAFE}
    run: POOL=4 outbox
  outbox-connects-each-poll:
    why: The same bug, amid the logins of a program that keeps no connection open.
    source: https://github.com/abpframework/abp/issues/24340
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'outbox.py:66'}
    run: BUG=no-reports POOL=0 outbox
  spool-sets-aside:
    why: The request is stored before its answer. After an error, the job is kept in the folder "failed".
    truth: {verdict: SAFE}
    run: |
      mkdir spool failed
      call --message 'order-{n}' --instances 1 --probe 'dir: done' -- python spool.py
  web-dual-write:
    why: A crash between the commit and the publish leaves a row without its event.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'dual_write.py:15'}
    quick: true
    run: |
      call --server "$REDIS_PORT: redis-server --bind 127.0.0.1 --port {port} --save ''" --message 'order-{n}' \
        --probe 'shop.db: SELECT id FROM orders' --event "redis://127.0.0.1:$REDIS_PORT: XRANGE events - +" -- python dual_write.py
  webhook-answer-first:
    why: The answer does not wait for the work, and the sender does not call again after a success.
    truth: {verdict: NOT SAFE, hazard: crash, cause: acked-early, line: 'answer_first.js:7'}
    run: |
      call --retry --message "$ORDER" --probe 'dir: done' -- node answer_first.js
  webhook-without-event-id:
    why: Two deliveries at once both pass the check.
    source: https://github.com/PrestaShopCorp/ps_checkout/pull/1548
    # A crash between the two inserts also loses the payment.
    truth: {verdict: NOT SAFE, hazard: resend, cause: copied, line: 'webhook.py:21', also: [skipped]}
    run: BUG=no-event-id webhook
  webhook-without-event-id-fixed:
    why: The event's ID, the purchase and the payment are one transaction.
    truth: {verdict: SAFE}
    quick: true
    run: webhook
