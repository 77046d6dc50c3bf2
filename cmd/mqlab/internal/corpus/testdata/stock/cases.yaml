# A Go service on Kafka and PostgreSQL. It retries a data error for ever, hence the condition poison.
prepare: |
  need stock
  export STOCK=$TOOLS/stock
  CREATED='{"event_id":"created-order-{n}","type":"created","order_id":"order-{n}","sku":"mug","qty":1}'
  MOVED="$PG: SELECT order_id FROM movements"
  stock() {
    start_production "${LINK:-}"
    kafka --topic orders --group stock --create stock-events --create orders.dlq --ignore logs "$@" -- "${START:-$STOCK}"
  }
  created() { stock --message "$CREATED" --key 'order-{n}' --probe "$MOVED WHERE kind = 'reserved'" "$@"; }
  then_cancelled() { created --next "${CREATED//created/cancelled}"; }
  # The seed puts a single unit on the shelf, so some orders are rejected.
  scarce() {
    stock --message "$CREATED" --key 'order-{n}' --probe "$MOVED" --invariant "$PG: SELECT sku FROM stock WHERE available < 0" \
      --seed "$PG: UPDATE stock SET received = received - available + 1, available = 1
        WHERE sku IN (SELECT sku FROM stock WHERE available >= 0 FOR UPDATE SKIP LOCKED)" \
      --ignore stock --ignore reservations.state --ignore movements.kind --ignore movements.delta
  }
  cycle() {
    stock --send "KAFKA=\${broker.host}:\${broker.port} $STOCK emit order-{n} created cancelled" \
      --probe "$MOVED WHERE kind = 'reserved'" --probe "$MOVED WHERE kind = 'released'"
  }
cases:
  stock-right:
    why: The duplicate check, the stock, the movement and the outbox are one transaction under a row lock.
    truth: {verdict: SAFE, conditions: [poison]}
    run: created
  stock-right-cycle:
    why: The right service. One command sends "created" and "cancelled" for each order.
    truth: {verdict: SAFE, conditions: [poison]}
    run: cycle
  stock-right-next:
    why: The right service, with "cancelled" as a second message.
    truth: {verdict: SAFE, conditions: [poison]}
    run: then_cancelled
  stock-right-slow-start:
    why: The right service. A migration on the JVM first reaches the database 11 s after the start.
    truth: {verdict: SAFE, conditions: [poison]}
    run: compile Migrate.java; START=./slow-start.sh created
  stock-right-late-second-kill:
    why: The right service. mqlab must start it again after a second kill at the very end of a fault.
    truth: {verdict: SAFE}
    run: start_production; ln -s "$STOCK" stock; lab late-second-kill.yaml
  stock-any-error-is-duplicate:
    why: Any error of the first INSERT is taken for a duplicate key, and the offset is committed.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'main.go:100'}
    run: BUG=any-error-is-duplicate created
  stock-right-tls:
    why: The right service, with TLS to PostgreSQL.
    truth: {verdict: SAFE, conditions: [poison]} # as without TLS, which the sandbox decrypts
    run: LINK=tls created
  stock-any-error-is-duplicate-tls:
    why: The swallowed error, with TLS to PostgreSQL.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'main.go:100'}
    run: LINK=tls BUG=any-error-is-duplicate created
  stock-lost-update:
    why: Two replicas read the same stock and write it back. Every order has its row, but the counter misses a unit.
    truth: {verdict: NOT SAFE, hazard: instances, cause: overwritten, line: 'main.go:93'}
    quick: true
    run: BUG=lost-update created
  stock-oversell:
    why: Two replicas both see the last unit, and both reserve it.
    truth: {verdict: NOT SAFE, hazard: instances, cause: invariant, line: 'main.go:93'}
    run: BUG=oversell scarce
  stock-right-scarce:
    why: The right service, with the flags of stock-oversell.
    truth: {verdict: SAFE, conditions: [poison]}
    run: scarce
  stock-right-no-probe:
    why: The right service, in a test without a probe.
    truth: {verdict: SAFE, conditions: [poison]}
    run: stock --message "$CREATED" --key 'order-{n}'
  stock-resurrect:
    why: A cancellation deletes the row that is the duplicate check of "created", so a replay reserves the stock for ever.
    truth: {verdict: NOT SAFE, hazard: crash, cause: marker-deleted, line: 'main.go:128'}
    run: BUG=resurrect then_cancelled
  stock-resurrect-cycle:
    why: The same bug. One command sends both events.
    truth: {verdict: NOT SAFE, hazard: crash, cause: marker-deleted, line: 'main.go:128'}
    run: BUG=resurrect cycle
