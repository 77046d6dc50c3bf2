# An order saga of five Python processes on RabbitMQ and PostgreSQL.
prepare: |
  start_production; mock_provider
  saga() {
    rabbitmq --queue payments --ignore logs --request "POST http://127.0.0.1:$HTTP_PORT/orders" \
      --message '{"order": "order-{n}", "country": "'"$1"'"}' "${@:2}" -- python saga.py all
  }
  shipped() { saga DE --probe "$PG: SELECT id FROM orders WHERE state = 'completed'" --probe "$PG: SELECT order_id FROM shipments"; }
  # Shipping declines the country AQ, so the saga compensates.
  declined() { saga AQ --probe "$PG: SELECT id FROM orders WHERE state = 'cancelled'" --probe 'file: charges.txt' --probe 'file: refunds.txt'; }
cases:
  saga-right:
    why: Every step has its inbox, work and outbox in one transaction, and a stable key at the provider.
    truth: {verdict: SAFE}
    run: declined
  saga-right-no-probe:
    why: The right service, in a test without a probe.
    truth: {verdict: SAFE}
    run: saga AQ
  saga-double-refund:
    why: The refund has a new idempotency key at each attempt.
    truth: {verdict: NOT SAFE, hazard: crash, cause: post-repeated, line: 'saga.py:146'}
    run: BUG=double-refund declined
  saga-lost-compensation:
    why: The state "refunding" and the command "refund" are two transactions, so the command is never published.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'saga.py:135'}
    run: BUG=lost-compensation declined
  saga-relay-new-id:
    why: The relay gives a repeated message a new ID. Shipping checks IDs, so an order is shipped twice.
    truth: {verdict: NOT SAFE, hazard: crash, cause: new-id, line: 'saga.py:200'}
    run: BUG=relay-new-id shipped
