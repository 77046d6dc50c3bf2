# Programs that survive a single error, and meet a failure that lasts.
prepare: |
  mkdir done
  ORDERS="$PG: SELECT id FROM orders"
  topic() { kafka --topic orders --group shop --message 'order-{n}' "$@"; }
  spring() { compile Orders.java; start_postgres; topic --create orders-dlt --probe "$ORDERS" -- $JAVA shop.Orders; }
  pool() { compile Pool.java; topic --all --probe 'dir: done' -- $JAVA shop.Pool; }
  bulk() { start_postgres; topic --strict=poison --probe "$ORDERS" -- python bulk.py; }
  intake() { start_postgres; rabbitmq --queue orders --message "$ORDER" --probe "$ORDERS" -- python intake.py; }
  tally() {
    start_postgres
    sql -c 'CREATE TABLE tally (orders int); INSERT INTO tally VALUES (0)'
    rabbitmq --queue orders --message "$ORDER" "$@" -- python tally.py
  }
  victim() {
    start_mariadb
    rabbitmq --queue orders --message "$ORDER" --strict=poison \
      --probe "mysql://app@127.0.0.1:$DB_PORT/shop: SELECT id FROM ledger" -- python victim.py
  }
  charge() {
    need node; start_sinks; mock_provider
    rabbitmq --queue orders --message 'order-{n}' --strict=hang,poison,broker --probe 'file: charges.txt' -- node charge.js
  }
cases:
  spring-kafka-default-handler:
    why: Ten attempts of 3 s each run out within the minute, and the default error handler then skips the record.
    truth: {verdict: NOT SAFE, hazard: errors, cause: retries-exhausted, line: none}
    run: BUG=default-handler spring
  spring-kafka-dead-letters:
    why: After the ten attempts, the record goes to a dead-letter topic.
    truth: {verdict: SAFE}
    run: spring
  intake-loop-ends:
    why: The thread that empties the inbox ends after ten failures in a row, and the process lives on.
    truth: {verdict: NOT SAFE, hazard: errors, cause: loop-ended, line: 'intake.py:47'}
    run: BUG=loop-ends intake
  intake-few-reconnects:
    why: The consumer's thread ends after three attempts to reach the broker, and the process lives on.
    truth: {verdict: NOT SAFE, hazard: errors, cause: not-consuming, line: none}
    run: BUG=few-reconnects intake
  intake-deadlock-is-duplicate:
    why: The handler takes a deadlock for a sign that another instance has stored the order.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'intake.py:29'}
    run: BUG=deadlock-is-duplicate intake
  intake-right:
    why: Both loops retry for ever, and only bad data is rejected.
    truth: {verdict: SAFE}
    run: intake
  tally-loop-ends:
    why: The thread that counts the orders ends after ten failures in a row. Each order still gets its row, and a restart counts it.
    truth: {verdict: NOT SAFE, hazard: errors, cause: loop-ended, line: 'tally.py:31'}
    run: BUG=loop-ends tally --only 'the database is away while the program is idle'
  tally-right:
    why: Both loops retry for ever. A data error ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: tally
  clean-up-meets-broken-connection:
    why: After an outage, one entry stays until the next start. Its order is stored, and later entries go. A data error ends the program.
    truth: {verdict: SAFE, conditions: [poison]}
    run: start_postgres; rabbitmq --queue orders --message "$ORDER" -- python in_flight.py
  victim-repeats-the-statement:
    why: After a deadlock only the failed statement is repeated, although the server has rolled back the entry too.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'victim.py:18'}
    run: BUG=repeats-the-statement victim
  victim-right:
    why: After a deadlock the whole transaction is repeated.
    truth: {verdict: SAFE}
    run: victim
  bulk-drops-the-batch:
    why: One record that the database refuses makes its whole batch count as bad data.
    truth: {verdict: NOT SAFE, hazard: poison, cause: lost-with-poison, line: 'bulk.py:24'}
    run: BUG=drops-the-batch bulk
  bulk-ends-at-a-refusal:
    why: The polling thread ends when a commit is refused after a rebalance, and the process lives on.
    truth: {verdict: NOT SAFE, hazard: connection, cause: hangs, line: 'bulk.py:39'}
    run: BUG=ends-at-a-refusal bulk
  bulk-right:
    why: A refused batch is repeated record by record, and the next poll follows a refused commit.
    truth: {verdict: SAFE}
    run: bulk
  charge-without-timeout:
    why: Node's HTTP client waits for ever by default.
    truth: {verdict: NOT SAFE, hazard: hang, cause: no-timeout, line: 'charge.js:13'}
    run: BUG=no-timeout charge
  charge-ignores-cancel:
    why: amqplib reports a cancelled consumer as a null message, which the callback passes over.
    truth: {verdict: NOT SAFE, hazard: broker, cause: not-consuming, line: none}
    run: BUG=ignores-cancel charge
  charge-right:
    why: The call has a timeout, a 400 is not retried, and a cancellation ends the process.
    truth: {verdict: SAFE}
    quick: true
    run: charge
  pool-drops:
    why: The pool has room for 200 records, and the rest of a larger batch is only logged.
    truth: {verdict: NOT SAFE, hazard: crash, cause: overflowed, line: none}
    run: BUG=drops pool
  pool-right:
    why: When the pool is full, the listener does the work itself. A failed batch is retried for ever.
    truth: {verdict: SAFE}
    run: pool
