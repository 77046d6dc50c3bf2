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
  uncommitted-in-wal:
    why: The last statement waits for the next message's commit. With a write-ahead log, only its lock shows that.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_wal.py:19'}
    run: BUG=1 orders -- python audit_wal.py
  uncommitted-in-wal-fixed:
    why: Both rows are committed before the ack.
    truth: {verdict: SAFE}
    run: orders -- python audit_wal.py
  closed-before-commit:
    why: Each message's connection is closed with the last statement uncommitted.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_wal.py:19'}
    run: BUG=1 CLOSE=1 orders -- python audit_wal.py
  closed-before-commit-fixed:
    why: Both rows are committed before the connection is closed.
    truth: {verdict: SAFE}
    run: CLOSE=1 orders -- python audit_wal.py
  closed-before-commit-of-journal:
    why: The same defect with a rollback journal, whose removal looks like a commit.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_wal.py:19'}
    run: BUG=1 CLOSE=1 JOURNAL=DELETE orders -- python audit_wal.py
  function-rolled-back:
    why: The call of a function is rolled back for every message.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_pool.py:16'}
    run: BUG=1 orders --server postgres --setup 'psql -q "$PG" -f audit.sql' -- python audit_pool.py
  function-rolled-back-fixed:
    why: The call is committed before the ack.
    truth: {verdict: SAFE, conditions: [poison]}
    run: orders --server postgres --setup 'psql -q "$PG" -f audit.sql' -- python audit_pool.py
  multi-without-exec:
    why: Redis queues the last command, and drops it with the connection.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_redis.py:13'}
    run: BUG=1 orders --server redis -- python audit_redis.py
  multi-without-exec-fixed:
    why: EXEC comes before the ack.
    truth: {verdict: SAFE, conditions: [poison]}
    run: orders --server redis -- python audit_redis.py
  routed-to-transient-queue:
    why: The event is persistent and confirmed, but its exchange leads to a queue that a restart of the broker deletes.
    truth: {verdict: NOT SAFE, hazard: broker, cause: transient-event, line: 'routed.py:15'}
    run: BUG=1 orders -- python routed.py
  routed-to-transient-queue-fixed:
    why: The queue is durable.
    truth: {verdict: SAFE}
    run: orders -- python routed.py
  notice-without-acks:
    why: With acks=0 the producer reports success for a notice that the broker has refused.
    truth: {verdict: NOT SAFE, hazard: connection, cause: event-lost, line: none}
    run: BUG=1 notices
  notice-without-acks-fixed:
    why: The program ends after a refusal, so the order comes again.
    truth: {verdict: SAFE}
    run: notices
  ack-names-another-group:
    why: XACK answers 0, so every job stays pending. The work is idempotent.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-acknowledged, line: none}
    run: BUG=1 on_stream -- python other_group.py
  ack-names-another-group-fixed:
    why: Each entry is acknowledged after its idempotent work.
    truth: {verdict: SAFE}
    run: on_stream -- python other_group.py
  ack-is-missing:
    why: JetStream delivers each job again every 30 s. The work is idempotent.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-acknowledged, line: none}
    run: BUG=1 on_nats
  ack-is-missing-fixed:
    why: Each job is acknowledged after its idempotent work.
    truth: {verdict: SAFE}
    run: on_nats
  lease-ends-in-the-same-worker:
    why: A job that takes over a second comes again, to another thread of its worker.
    truth: {verdict: NOT SAFE, hazard: slow, cause: overran, line: 'short_lease.py:13'}
    run: |
      mqlab test --server nats --instances 1 --send 'python short_lease.py order-{n}' --only 'slow before' -- python short_lease.py
  claim-without-lock:
    why: The claim chooses its job without a lock, so two workers that ask at once both ship it.
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'claim.py:17'}
    run: BUG=1 on_table --assume resend,slow -- python claim.py
  claim-without-lock-fixed:
    why: The claim locks its job. A second send makes a second job, and the lease is not renewed.
    truth: {verdict: SAFE, conditions: [poison, resend, slow]}
    run: on_table --assume resend,slow -- python claim.py
  column-refuses-truncated-job:
    why: The work is idempotent, and a column of the type jsonb can hold no truncated job.
    truth: {verdict: SAFE}
    run: on_table --env PGSSLMODE=disable -- python json_job.py
  nack-until-the-limit:
    why: Since RabbitMQ 4.3 a nack does not count against the delivery limit, so a malformed order returns for ever.
    truth: {verdict: NOT SAFE, hazard: malformed, cause: circles, line: none}
    run: BUG=1 orders --strict=malformed -- python limited.py
  nack-until-the-limit-fixed:
    why: A reject counts in every version, so the queue sets the order aside.
    truth: {verdict: SAFE}
    run: orders --strict=malformed -- python limited.py
