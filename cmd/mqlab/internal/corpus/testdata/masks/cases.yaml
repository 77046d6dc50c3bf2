# Defects that a mask, an exemption or a later message could hide.
prepare: |
  export PG=postgres://app@127.0.0.1/app
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  on_postgres() { orders --server postgres --setup 'psql -q "$PG" -f schema.sql' "$@"; }
  with_session() { orders --server redis --seed 'exec: redis-cli SET session:order-{n} signed-in EX 2592000' "$@"; }
  with_cache() { orders --server redis --seed 'exec: redis-cli SET order-list outdated' "$@"; }
  with_key() { on_postgres --seed "$PG: INSERT INTO api_keys VALUES ('order-{n}')" "$@"; }
  with_upload() { orders --seed 'exec: mkdir -p uploads; echo "card,4242" >uploads/order-{n}.csv' "$@"; }
  payments() {
    mqlab test --request "POST http://127.0.0.1:$HTTP_PORT/" --retry --message '{"id": "order-{n}", "state": "failed"}' \
      --next '{"id": "order-{n}", "state": "paid"}' "$@"
  }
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
  stale-sales:
    why: An error in the refresh is swallowed. The message that mqlab sends after an error would hide that.
    truth: {verdict: NOT SAFE, hazard: errors, cause: total-missed, line: 'day_total.py:19'}
    run: BUG=1 orders -- python day_total.py
  stale-sales-on-kafka:
    why: The same, but a timer commits both messages at once.
    truth: {verdict: NOT SAFE, hazard: errors, cause: total-missed, line: 'day_total.py:19'}
    run: BUG=1 kafka --topic orders --group shop --message 'order-{n}' --fail-fast -- python day_total.py kafka
  stale-sales-fixed:
    why: An error ends the program, and the redelivery computes the sum.
    truth: {verdict: SAFE}
    run: orders -- python day_total.py
  stale-last-order:
    why: After a crash, the redelivery finds the order, and the shop goes on showing the one before it as the latest.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'last_order.py:10'}
    run: BUG=1 orders -- python last_order.py
  stale-last-order-fixed:
    why: The order and the latest order are one transaction.
    truth: {verdict: SAFE}
    run: orders -- python last_order.py
  stale-cache:
    why: An error in the invalidation is swallowed. The seed of the next message would hide that. No outage is tried, which would show it too.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'cached_list.py:18'}
    run: BUG=1 with_cache --only 'error at' -- python cached_list.py
  stale-cache-fixed:
    why: An error ends the program, and the redelivery removes the list.
    truth: {verdict: SAFE}
    run: with_cache -- python cached_list.py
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
  binary-uuid:
    why: Each account has a UUID of 16 bytes, and is created once.
    truth: {verdict: SAFE}
    run: SECRET=binary orders -- python signup.py
  binary-uuid-welcomed-twice:
    why: A redelivery adds a second welcome, which has nothing but a new UUID of 16 bytes.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'signup.py:38'}
    run: BUG=1 SECRET=binary orders -- python signup.py
  salted-hash:
    why: Each account has the salted hash of a password, and is created once.
    truth: {verdict: SAFE}
    run: SECRET=hash orders -- python signup.py
  code-of-letters:
    why: Each account has a code of eight letters, and is created once.
    truth: {verdict: SAFE}
    run: SECRET=letters orders -- python signup.py
  placeholder-after-a-crash:
    why: After a crash, the redelivery stores a word that is as long as a code.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'gift_code.py:15'}
    run: orders -- python gift_code.py
  audit-with-transaction-id:
    why: A single INSERT is the work, and its trigger writes in the same transaction.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python address.py
  ignored-failure-lacks-its-note:
    why: A late failure is rightly ignored, so the order has one note less.
    truth: {verdict: SAFE}
    run: payments -- python order_notes.py
  key-not-rotated:
    why: After a crash, the redelivery skips the update, and the leaked key stays valid.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'rotation.py:19'}
    run: BUG=1 with_key -- python rotation.py
  key-not-rotated-fixed:
    why: The marker and the new key are one transaction.
    truth: {verdict: SAFE, conditions: [poison]}
    run: with_key -- python rotation.py
  large-object-lost:
    why: After a crash, the redelivery finds the invoice, and never stores its text.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'attachment.py:19'}
    run: BUG=1 on_postgres -- python attachment.py
  large-object-lost-fixed:
    why: The invoice and its text are one transaction.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python attachment.py
  report-stays-private:
    why: After a crash, the redelivery finds the report registered, and never makes it readable.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'download.py:20'}
    run: BUG=1 orders -- python download.py
  report-stays-private-fixed:
    why: Each delivery makes the report readable.
    truth: {verdict: SAFE}
    run: orders -- python download.py
  invalidation-lost:
    why: After a crash, the redelivery finds the price, and the web servers keep the old one.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'price_change.py:13'}
    run: BUG=1 orders --server redis -- python price_change.py
  upload-stays:
    why: After a crash, the redelivery finds the import, and never removes the upload with its card number.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'upload.py:16'}
    run: BUG=1 with_upload -- python upload.py
  upload-stays-fixed:
    why: Each delivery removes the upload.
    truth: {verdict: SAFE}
    run: with_upload -- python upload.py
  idle-commands:
    why: Each command can be repeated, and the lock expires.
    truth: {verdict: SAFE}
    run: orders --server redis -- python recent_orders.py
  idle-statements:
    why: Each statement can be repeated, and the lock ends with its connection.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python visit.py
  files-replaced-under-a-lock:
    why: Each file is replaced as a whole, and a product is added only once.
    truth: {verdict: SAFE}
    run: orders -- python catalog.py
