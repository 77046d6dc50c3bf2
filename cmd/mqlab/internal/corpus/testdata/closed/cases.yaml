# Programs that leave something open even without a fault, or whose defect looks like the business of their queue.
prepare: |
  mkdir done
  export PG=postgres://app@127.0.0.1/app
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  on_stream() {
    mqlab test --server redis --setup 'redis-cli XGROUP CREATE shop:jobs shop 0 MKSTREAM' \
      --send "redis-cli XADD shop:jobs '*' id order-{n}" --fail-fast "$@"
  }
  own_jobs() {
    need node
    mqlab test --server redis --request "POST http://127.0.0.1:$HTTP_PORT/order-{n}" --retry --fail-fast -- node own_jobs.js
  }
  notices() { kafka --topic orders --group shop --message 'order-{n}' --fail-fast -- python notice.py; }
  on_nats() { mqlab test --server nats --send 'python no_ack.py order-{n}' --fail-fast -- python no_ack.py; }
  on_table() {
    mqlab test --server postgres --setup 'psql -q "$PG" -f schema.sql' --send 'python json_job.py order-{n}' --fail-fast "$@"
  }
cases:
  stock-shares-the-prefix:
    why: A job that comes again lowers shop:stock twice. That key only shares a prefix with the queue.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'prefixed.py:23'}
    run: BUG=1 on_stream -- python prefixed.py
  stock-shares-the-prefix-fixed:
    why: One script marks the order and lowers the stock.
    truth: {verdict: SAFE}
    run: on_stream -- python prefixed.py
  own-jobs-append:
    why: The service works off its own jobs, and one that comes again appends its line again.
    truth: {verdict: NOT SAFE, hazard: crash, cause: redone, line: 'own_jobs.js:11'}
    run: BUG=1 own_jobs
  own-jobs-append-fixed:
    why: A repeated request adds a second job, whose work is idempotent. The queue's records are no work.
    truth: {verdict: SAFE}
    run: own_jobs
