# Programs whose verdict depends on leases, retries and timers.
prepare: |
  mkdir done
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  REDIS=(--server "$REDIS_PORT: redis-server --bind 127.0.0.1 --port {port} --save ''")
cases:
  hung-job-renews-its-lock:
    why: A call that is never answered keeps its job for ever, because the worker goes on renewing the lock.
    source: https://github.com/taskforcesh/bullmq/issues/3289
    truth: {verdict: NOT SAFE, hazard: hang, cause: no-timeout, line: 'limiter.js:7'}
    run: |
      need node
      mqlab test "${REDIS[@]}" --strict=hang --skip crash,shutdown,connection,errors,instances,slow,resend,malformed,poison \
        --mock "127.0.0.1:$PSP_PORT" --send 'node limiter.js contact-{n}' -- node limiter.js
  timer-books-again:
    why: Five minutes after a redelivery, a timer in memory books the payment again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'late_booking.py:18', also: [multiplied]}
    quick: true
    run: "orders --probe 'shop.db: SELECT id FROM payments' -- python late_booking.py"
  timer-counts-ticks:
    why: The same, but the timer sleeps a hundred times for a second, and shows nothing meanwhile.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'late_booking.py:18', also: [multiplied]}
    quick: true
    run: "BUG=ticks orders --probe 'shop.db: SELECT id FROM payments' -- python late_booking.py"
  three-retry-queues:
    why: The insert is idempotent, and a failed order is acknowledged only after its copy is confirmed.
    truth: {verdict: SAFE}
    run: start_postgres; orders -- python retry_queues.py
  rocketmq-claim-expires:
    why: A claim expires after ten minutes, and the broker retries for more than four hours.
    truth: {verdict: SAFE}
    run: |
      mkdir claims; compile Claims.java
      mqlab test --broker "rocketmq=$BROKER" --topic orders --group shop --message 'order-{n}' --probe 'dir: done' --fail-fast \
        --env 'ADDRESS=${broker.host}:${broker.port}' -- $JAVA -Drocketmq.log.root="$PWD/log" Claims
  relay-gives-up-after-minutes:
    why: After two minutes without the broker, the relay never tries an event again.
    source: https://github.com/KanishJebaMathewM/Truxify/issues/14693
    truth: {verdict: NOT SAFE, hazard: errors, cause: event-lost, line: 'counting_relay.py:23'}
    run: |
      BUG=gives-up rabbitmq --create events --request "POST http://127.0.0.1:$HTTP_PORT/" --message 'order-{n}' \
        --strict=errors --ignore outbox.failures --skip crash,shutdown,instances,slow --fail-fast -- python -m counting_relay
  periodic-copy-of-balances:
    why: The insert is idempotent, and each copy repairs the previous one. An order that always fails ends the program each time.
    truth: {verdict: SAFE, conditions: [poison]}
    run: start_postgres; orders -- python copier.py
  two-pollers-take-one-row:
    why: The pollers of two instances both read a stored order, and both ship it.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'pollers.py:13'}
    run: start_postgres; orders --skip crash,shutdown,connection,errors -- python pollers.py
  two-sweepers-take-one-row:
    why: After a crash, the sweepers of two instances both read the stored order, and both ship it.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'sweepers.py:25'}
    run: start_postgres; BUG=unguarded orders --skip crash,shutdown,connection,errors,slow -- python sweepers.py
  two-sweepers-take-one-row-fixed:
    why: Only the sweeper whose UPDATE has changed the row ships the order. An order that always fails ends the program each time.
    truth: {verdict: SAFE, conditions: [poison]}
    run: start_postgres; rabbitmq --queue orders --message "$ORDER" -- python sweepers.py
