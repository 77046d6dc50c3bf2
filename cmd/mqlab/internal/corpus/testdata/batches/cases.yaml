# Work that is never committed, and defects that only a batch has.
prepare: |
  mkdir done
  export PG=postgres://app@127.0.0.1/app
  orders() { rabbitmq --queue orders --message "$ORDER" --fail-fast "$@"; }
  on_postgres() { orders --server postgres --setup 'psql -q "$PG" -f schema.sql' "$@"; }
  notices() { kafka --topic orders --group shop --message 'order-{n}' --fail-fast -- python transacted_topic.py; }
  worker() {
    mqlab test --server redis --send 'redis-cli RPUSH orders order-{n}' --fail-fast "$@" -- python counting_worker.py
  }
cases:
  uncommitted-insert:
    why: The last statement waits for the next message's commit, and its own message is acknowledged.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit.py:16'}
    run: BUG=1 on_postgres -- python audit.py
  uncommitted-insert-fixed:
    why: Both rows are committed. The transaction that stays open has changed nothing.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python audit.py
  uncommitted-in-sqlite:
    why: The last statement waits for the next message's commit, and its own message is acknowledged.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'audit_sqlite.py:12'}
    run: BUG=1 orders -- python audit_sqlite.py
  uncommitted-in-sqlite-fixed:
    why: Both rows are committed before the ack.
    truth: {verdict: SAFE}
    run: orders -- python audit_sqlite.py
  uncommitted-publish:
    why: Nothing commits the transacted channel, so every event is lost.
    source: https://github.com/spring-projects/spring-amqp/issues/1309
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'transacted_channel.py:14'}
    run: BUG=1 orders -- python transacted_channel.py
  uncommitted-publish-fixed:
    why: The channel is committed before the ack.
    truth: {verdict: SAFE}
    run: orders -- python transacted_channel.py
  uncommitted-notice:
    why: The producer flushes its transaction and never commits it, while the consumer commits its offsets.
    truth: {verdict: NOT SAFE, hazard: baseline, cause: never-committed, line: 'transacted_topic.py:20'}
    run: BUG=1 notices
  uncommitted-notice-fixed:
    why: The transaction is committed before the offset.
    truth: {verdict: SAFE}
    run: notices
  timer-commits-the-batch:
    why: The transaction stays open after each message, but a timer commits it before the ack.
    truth: {verdict: SAFE, conditions: [poison]}
    run: on_postgres -- python timed_commit.py
  deadlock-acks-earlier:
    why: A deadlock at a later order rolls the whole batch back, but the earlier orders are acknowledged.
    source: https://github.com/spring-projects/spring-kafka/issues/4436
    truth: {verdict: NOT SAFE, hazard: errors, cause: error-swallowed, line: 'partial_ack.py:18'}
    run: BUG=acks-before-a-deadlock on_postgres -- python partial_ack.py
  poison-acks-earlier:
    why: An order that the database refuses rolls the whole batch back, but the earlier orders are acknowledged.
    truth: {verdict: NOT SAFE, hazard: poison, cause: lost-with-poison, line: 'partial_ack.py:18'}
    run: BUG=acks-before-bad-data on_postgres -- python partial_ack.py
  error-requeues-the-batch:
    why: After any error, all orders but a refused one come again.
    truth: {verdict: SAFE}
    run: on_postgres -- python partial_ack.py
  stale-after-a-batch:
    why: A crash before the summary of a batch's last order leaves it stale. After any other order, the next one repairs it.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-missed, line: 'backlog_summary.py:12'}
    run: BUG=1 orders -- python backlog_summary.py
  stale-after-a-batch-fixed:
    why: Each delivery computes the summary.
    truth: {verdict: SAFE}
    run: orders -- python backlog_summary.py
  own-counter-beside-statistics:
    why: A crash before the job is removed counts its sale twice. That counter is work, unlike the one beside it.
    truth: {verdict: NOT SAFE, hazard: crash, cause: total-repeated, line: 'counting_worker.py:31'}
    run: BUG=1 worker
  heartbeat-beside-statistics:
    why: The work is idempotent. The heartbeat needs no flag, and the user vouches for the statistic.
    truth: {verdict: SAFE}
    run: worker --ignore processed
