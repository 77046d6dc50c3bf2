# Defects at a step that only some faults reach: a later write, the work for a first message, a time, or a slow timer.
prepare: |
  export PG=postgres://app@127.0.0.1/app
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  on_postgres() { orders --server postgres --setup 'psql -q "$PG" -f schema.sql' "$@"; }
cases:
  refused-for-every-order:
    why: The server refuses each invoice, because its column has another name. The handler logs that and acknowledges.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: error-swallowed, line: 'invoice.py:16'}
    run: BUG=1 on_postgres -- python invoice.py
  refused-for-every-order-fixed:
    why: Both statements succeed, and each may be repeated.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python invoice.py
  outage-at-second-write:
    why: The second write is given up after three tries, so an outage that begins between the two loses the shipment.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retries-exhausted, line: 'shipment.py:26'}
    run: BUG=1 STORE=postgres on_postgres -- python shipment.py
  outage-at-second-write-fixed:
    why: The third error ends the program, so the message comes again.
    truth: {verdict: SAFE, conditions: [poison]}
    run: STORE=postgres on_postgres -- python shipment.py
  file-fails-at-second-write:
    why: As outage-at-second-write, with SQLite.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retries-exhausted, line: 'shipment.py:26'}
    run: BUG=1 STORE=sqlite orders -- python shipment.py
  file-fails-at-second-write-fixed:
    why: The third error ends the program, so the message comes again.
    truth: {verdict: SAFE}
    run: STORE=sqlite orders -- python shipment.py
  file-fails-at-both-deliveries:
    why: An order is acknowledged after its second error, so it is lost if the database stays locked.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retries-exhausted, line: 'second_chance.py:15'}
    run: BUG=1 orders -- python second_chance.py
  file-fails-at-both-deliveries-fixed:
    why: The second error ends the program.
    truth: {verdict: SAFE}
    run: orders -- python second_chance.py
  first-of-its-name:
    why: An error at the insert of a new shop drops the order. Only the first message comes there.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'new_shop.py:16'}
    run: BUG=1 orders -- python new_shop.py
  first-of-its-name-fixed:
    why: That error ends the program.
    truth: {verdict: SAFE}
    run: orders -- python new_shop.py
  new-wallet-commits-the-marker:
    why: The helper that creates a wallet commits the marker too, so a crash then loses the first credit.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'wallet.py:16'}
    run: BUG=1 on_postgres -- python wallet.py
  new-wallet-commits-the-marker-fixed:
    why: The wallet is created in the transaction of the credit.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python wallet.py
  renewal-lost:
    why: After a crash between the two commits, the redelivery skips the renewal. An earlier order has set nearly the same time.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'plan.py:19'}
    run: BUG=1 WORK=renew orders -- python plan.py
  renewal-lost-fixed:
    why: The payment and the renewal are one transaction.
    truth: {verdict: SAFE}
    run: WORK=renew orders -- python plan.py
  minutes-paid-twice:
    why: A redelivery adds the five paid minutes again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: left-over, line: 'plan.py:26'}
    run: BUG=1 WORK=park orders -- python plan.py
  minutes-paid-twice-fixed:
    why: A redelivery leaves the time as it is.
    truth: {verdict: SAFE}
    run: WORK=park orders -- python plan.py
  write-behind:
    why: The billed units wait in memory for up to 15 minutes after the ack.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: none}
    run: BUG=1 orders -- python write_behind.py
  write-behind-fixed:
    why: The timer bills the stored orders, and marks them in the same transaction.
    truth: {verdict: SAFE}
    run: orders -- python write_behind.py
  usage-log:
    why: After a crash between the commit and the append, the redelivery skips the line from which the invoice is made.
    truth: {verdict: NOT SAFE, hazard: crash, cause: skipped, line: 'usage.py:14'}
    run: BUG=1 orders -- python usage.py
  usage-log-fixed:
    why: Each call has a file of its own, which a repetition only replaces.
    truth: {verdict: SAFE}
    run: orders -- python usage.py
  marker-expires:
    why: The marker lasts for 30 s, so a redelivery after a slower restart credits again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'top_up.py:14'}
    run: BUG=1 orders --server redis -- python top_up.py
  marker-expires-fixed:
    why: The marker lasts for 30 days.
    truth: {verdict: SAFE}
    run: orders --server redis -- python top_up.py
  inbox-swept-by-turns:
    why: A message is acknowledged once it is in the inbox, and every 60th turn of the loop finishes what is left there.
    truth: {verdict: SAFE, conditions: [broker]}
    run: COUNTS= orders -- python swept_inbox.py
  inbox-counts-attempts:
    why: The inbox counts the deliveries, and the payment is booked once.
    truth: {verdict: SAFE, conditions: [broker]}
    run: COUNTS=1 orders -- python swept_inbox.py
  retried-batch-skips-the-count:
    why: When a batch is tried again, its orders are no longer new, so the account is not counted. The next order would hide that.
    truth: {verdict: NOT SAFE, hazard: errors, cause: total-missed, line: 'retried_batch.py:18'}
    run: BUG=1 on_postgres -- python retried_batch.py
  retried-batch-skips-the-count-fixed:
    why: Each batch counts the account's orders.
    truth: {verdict: SAFE, conditions: [poison, broker]}
    run: on_postgres -- python retried_batch.py
