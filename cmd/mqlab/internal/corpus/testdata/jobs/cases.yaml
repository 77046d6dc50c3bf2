# Workers of job queues, for which mqlab has no proxy.
prepare: |
  mkdir done
  CLI="redis-cli -p $REDIS_PORT"
  on_redis() { mqlab test --server "$REDIS_PORT: redis-server --bind 127.0.0.1 --port {port} --save ''" "$@"; }
  on_stream() { on_redis --setup "$CLI XGROUP CREATE orders shop 0 MKSTREAM" --send "$CLI XADD orders '*' id order-{n}" \
    --probe 'dir: done' "$@"; }
  on_api() { on_redis --send "curl -fsS -X POST http://127.0.0.1:$HTTP_PORT/order-{n}" --probe 'dir: done' -- python own_api.py; }
cases:
  bullmq-append:
    why: After a crash before the job is marked as finished, its line is appended again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'bull.js:12'}
    quick: true
    run: |
      need node
      on_redis --send 'node bull.js order-{n}' --probe 'file: ledger.txt' -- node bull.js
  job-carries-row-id:
    why: The job holds only the key of a row, as in Rails or Django. It is moved, done idempotently, and then removed. A second send makes a second row.
    truth: {verdict: SAFE, conditions: [resend]}
    run: |
      on_redis --assume resend --send 'python row_id.py order-{n}' --probe 'shop.db: SELECT name FROM orders WHERE shipped' -- python row_id.py
  nats-ack-last:
    why: JetStream redelivers after 30 s, and the work is idempotent. The client stops reconnecting after two minutes.
    truth: {verdict: SAFE, conditions: [errors]}
    quick: true
    run: |
      mqlab test --server "$DB_PORT: nats-server -a 127.0.0.1 -p {port} -js -sd data" \
        --send 'python jetstream.py order-{n}' --probe 'dir: done' -- python jetstream.py
  own-api-move:
    why: The program's own API adds the jobs. Each stays in a list until its idempotent work is done.
    truth: {verdict: SAFE}
    run: on_api
  own-api-pop:
    why: The program's own API adds the jobs, and BRPOP removes each before its work.
    truth: {verdict: NOT SAFE, hazard: crash, cause: never-returned, line: 'own_api.py:25'}
    run: BUG=pop on_api
  sqs-delete-first:
    why: The message is deleted before the work, so it does not return after a crash.
    truth: {verdict: NOT SAFE, hazard: crash, cause: never-returned, line: 'sqs.py:31'}
    quick: true
    run: |
      mqlab test --server "$DB_PORT: moto_server -H 127.0.0.1 -p {port}" \
        --send 'python sqs.py order-{n}' --probe 'dir: done' -- python sqs.py
  streams-autoclaim:
    why: XAUTOCLAIM takes over after 60 s, and the work is idempotent.
    truth: {verdict: SAFE}
    run: on_stream -- python streams.py
  streams-no-claim:
    why: No worker claims the pending entries of a dead worker.
    truth: {verdict: NOT SAFE, hazard: crash, cause: never-returned, line: none}
    run: BUG=no-claim on_stream -- python streams.py
  streams-timed-ack:
    why: A timer acknowledges the entries, so a crash repeats their lines. Without a fault, nothing is repeated.
    truth: {verdict: NOT SAFE, hazard: crash, cause: uncommitted, line: 'timed_ack.py:18'}
    run: |
      on_redis --setup "$CLI XGROUP CREATE orders shop 0 MKSTREAM" --send "$CLI XADD orders '*' id order-{n}" \
        --probe 'file: ledger.txt' --fail-fast -- python timed_ack.py
  torn-cursor-crash-loop:
    why: A crash between the truncation and the write leaves an empty cursor, of which every later start dies.
    truth: {verdict: NOT SAFE, hazard: crash, cause: crash-loop, line: 'torn_cursor.py:23'}
    # A SIGTERM may fall into the same gap by chance, and no fault follows a stuck program.
    run: echo '"0"' >cursor; on_stream --instances 1 --skip shutdown -- python torn_cursor.py
