# Programs whose defects lie where a comparison of each message's own rows does not look.
prepare: |
  mkdir done
  orders() { rabbitmq --queue orders --message "$ORDER" "$@"; }
  webhooks() {
    SHOP=http://shop.invalid/hook mqlab test --request "POST http://127.0.0.1:$HTTP_PORT/invoices" --message "$ORDER" \
      --mock shop.invalid:80 --event mock -- python webhook_relay.py
  }
cases:
  erase-user-first:
    why: The user is deleted first, so after a crash the request looks done and the sessions stay.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'erase_account.py:13'}
    run: >-
      BUG=user-first orders --seed "shop.db: INSERT INTO users (name) VALUES ('order-{n}');
      INSERT INTO sessions VALUES (last_insert_rowid())" -- python erase_account.py
  timeout-restocks-twice:
    why: An order takes stock, and its timeout gives it back. A redelivered timeout gives it back again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'timeout_restocks.py:30'}
    run: BUG=unchecked orders -- python timeout_restocks.py
  timeout-restocks-once:
    why: Only the timeout that closes the order gives its stock back. The second consumer keeps it running after a cancel.
    truth: {verdict: SAFE, conditions: [broker]}
    run: orders -- python timeout_restocks.py
  sharded-credit-twice:
    why: The accounts lie in two tables, and a redelivery credits one again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'sharded_accounts.py:11'}
    run: orders -- python sharded_accounts.py
  burst-breaks-account:
    why: The first messages that arrive together lose a debit, and every later payment is then refused.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: overwritten, line: 'burst_breaks_account.py:21'}
    run: |
      ORDER='{"id": "order-{n}", "amount": 7}' orders -- python burst_breaks_account.py
  created-becomes-updated:
    why: After a crash before the publish, the redelivery announces "updated", and "created" is never sent.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-changed, line: 'parcels.py:21'}
    run: BUG=updated orders -- python parcels.py
  created-stays-created:
    why: A repeated event differs only in its time and its trace ID.
    truth: {verdict: SAFE}
    run: orders -- python parcels.py
  malformed-becomes-a-row:
    why: An unreadable message is stored as a parcel without an ID.
    truth: {verdict: NOT SAFE, hazard: malformed, cause: malformed-accepted, line: none}
    run: BUG=goes-on orders -- python parcels.py
  webhook-blocks-later:
    why: While the shop refuses one webhook, all later ones wait behind it.
    source: https://github.com/btcpayserver/btcpayserver/issues/3146
    truth: {verdict: SAFE, conditions: [poison]}
    run: BUG=in-order webhooks
  webhook-waits-alone:
    why: Each webhook has its own retries. It has no idempotency key, but --event lets it repeat.
    truth: {verdict: SAFE}
    run: webhooks
  refund-overtakes-beside-a-report:
    why: A refund that overtakes its payment is dropped. A periodic upsert of an older row keeps time from skipping.
    truth: {verdict: NOT SAFE, hazard: order, cause: out-of-order, line: 'refund_overtakes.py:16'}
    run: |
      start_postgres
      mqlab test --broker "rabbitmq=$BROKER"
  booking-lost-beside-the-probe:
    why: The probe lists only the receipts. A receipt is also the marker, so a crash after it loses the booking.
    # Two instances can also both find no receipt, and both book the payment.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'receipts.py:17', also: [raced]}
    run: |
      start_postgres
      KEEP_PROBES=1 BUG=receipt-first orders --probe 'dir: done' -- python receipts.py
  booking-in-an-unseen-database:
    why: A redelivery books the payment again. TLS hides the login, and the only URL names another database.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'receipts.py:18'}
    run: |
      start_postgres tls
      sql -c 'CREATE DATABASE other'
      JDBC= OTHER_URL=${PG%/*}/other PG="host=127.0.0.1 port=$DB_PORT user=app dbname=postgres" orders -- python receipts.py
