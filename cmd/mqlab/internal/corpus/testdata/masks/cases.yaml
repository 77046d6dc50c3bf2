# Defects that a mask, an exemption or a later message could hide. Only a comparison can show them, so they always run in
# the sandbox.
prepare: |
  export PG=postgres://app@127.0.0.1/app
  orders() { rabbitmq --sandbox --queue orders --message "$ORDER" --fail-fast "$@"; }
  on_postgres() { orders --server postgres --setup 'psql -q "$PG" -f schema.sql' "$@"; }
  with_session() { orders --server redis --seed 'exec: redis-cli SET session:order-{n} signed-in EX 2592000' "$@"; }
cases:
  stale-ranking:
    why: After a crash, the redelivery skips the refresh. The next message would hide that.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'ranking.py:13'}
    run: BUG=1 on_postgres -- python ranking.py
  stale-ranking-fixed:
    why: Each delivery refreshes the view.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python ranking.py
  stale-summary:
    why: After a crash, the redelivery skips the summary. The next message would hide that.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'summary.py:14'}
    run: BUG=1 orders -- python summary.py
  stale-summary-fixed:
    why: Each delivery computes the summary.
    truth: {verdict: SAFE}
    run: orders -- python summary.py
  stale-summary-repaired-by-a-timer:
    why: A crash leaves the summary stale, but a timer computes it anew every two minutes.
    truth: {verdict: SAFE}
    run: BUG=repaired-by-a-timer orders -- python summary.py
  revoke-session:
    why: After a crash, the redelivery finds the user locked, and leaves the session alive.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'lockout.py:13'}
    run: BUG=1 with_session -- python lockout.py
  revoke-session-fixed:
    why: Each delivery ends the session.
    truth: {verdict: SAFE}
    run: with_session -- python lockout.py
  trial-without-end:
    why: After a crash before EXPIRE, the trial never ends.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'trial.py:16'}
    run: BUG=1 orders --server redis -- python trial.py
  trial-without-end-fixed:
    why: One command sets the key and its expiry.
    truth: {verdict: SAFE}
    run: orders --server redis -- python trial.py
  gzip-archive:
    why: A redelivered event is added a second time.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'archive.py:19'}
    run: BUG=1 orders -- python archive.py
  gzip-archive-fixed:
    why: The handler looks for the event first, under a lock.
    truth: {verdict: SAFE}
    run: orders -- python archive.py
  placeholder-for-an-id:
    why: After a crash, the redelivery skips the update, and the voucher keeps the code of zeros.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'voucher.py:15'}
    run: BUG=1 orders -- python voucher.py
  placeholder-for-an-id-fixed:
    why: Each delivery replaces a code of zeros.
    truth: {verdict: SAFE}
    run: orders -- python voucher.py
  refund-and-ship:
    why: After a deadlock, the customer gets both the refund and the shipment.
    truth: {verdict: NOT SAFE, hazard: errors, cause: redone, line: 'shipping.py:14'}
    run: BUG=1 on_postgres -- python shipping.py
  refund-and-ship-fixed:
    why: An error only lets the message come again.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python shipping.py
  search-bulk:
    why: The documents have no ID, so a redelivered view is indexed a second time.
    truth: {verdict: NOT SAFE, hazard: crash, cause: post-repeated, line: 'bulk_index.py:13'}
    run: orders --mock "127.0.0.1:$PSP_PORT" -- python bulk_index.py
  receipt-mailed-twice:
    why: Each order gets two equal mails, without any fault. Only the crash before the ack is tried, which is harmless.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: post-repeated, line: 'receipt.py:11'}
    run: BUG=1 orders --mock "smtp://127.0.0.1:$SMTP_PORT" --only 'before the ack' -- python receipt.py
