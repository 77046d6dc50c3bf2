# Each pair differs in a detail that must not change the verdict.
prepare: |
  twin() { rabbitmq --queue orders --message "$ORDER" "${@:2}" -- python "$1"; }
  on_sqlite() { twin "$1" --probe 'shop.db: SELECT id FROM payments'; }
  on_postgres() { start_postgres; twin "$1" --create paid --probe "$PG: SELECT id FROM payments"; }
cases:
  twin-counter:
    why: The payment is idempotent, but the counter beside it rises again at each redelivery.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'counter.py:12'}
    run: on_sqlite counter.py
  twin-counter-no-probe:
    why: The same program, in a test without a probe.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'counter.py:12'}
    run: twin counter.py
  twin-sweeper-fast:
    why: A crash before the DELETE leaves an intent, which the sweeper pays again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'sweeper.py:22'}
    run: PERIOD=0.5 on_sqlite sweeper.py
  twin-sweeper-slow:
    why: The same sweeper, once a minute.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'sweeper.py:22'}
    quick: true
    run: PERIOD=60 on_sqlite sweeper.py
  twin-relay-outbox:
    why: The relay deletes an event before it publishes it.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'relay.py:25', also: [event-lost]}
    limit: 10m
    run: TABLE=outbox on_postgres relay.py
  twin-relay-events:
    why: The same relay, with another name for its table.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'relay.py:25', also: [event-lost]}
    limit: 10m
    run: TABLE=events on_postgres relay.py
  twin-function:
    why: The handler swallows the error of a function that writes.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'function.py:22'}
    run: TAIL= on_postgres function.py
  twin-function-from:
    why: The same call, written like a query.
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'function.py:22'}
    run: TAIL='FROM shop' on_postgres function.py
  twin-reconciler:
    why: Each minute, a reconciler finishes the claimed orders.
    truth: {verdict: SAFE}
    run: ALIVE= on_sqlite reconciler.py
  twin-reconciler-alive:
    why: The same program, which also renews a liveness file.
    truth: {verdict: SAFE}
    run: ALIVE=1 on_sqlite reconciler.py
