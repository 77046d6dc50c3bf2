# Consumers of a topic on Kafka, Pulsar or RocketMQ.
prepare: |
  MESSAGE='order-{n}' ROWS='shop.db: SELECT id FROM orders ORDER BY rowid'
  on_kafka() { kafka --topic orders --group shop --message "$MESSAGE" "$@"; }
  on() { mqlab test --broker "$1=$BROKER" --topic orders --group shop --message "$MESSAGE" \
    --env 'ADDRESS=${broker.host}:${broker.port}' "${@:2}"; }
cases:
  buffer-survives-rebalance:
    why: Records that were polled before a rebalance are still handled, while their new owner reads them too.
    source: https://github.com/swift-server/swift-kafka-client/issues/136
    truth: {verdict: NOT SAFE, hazard: instances, cause: raced, line: 'buffer.py:37'}
    run: BUG=keeps-buffer on_kafka --strict=instances --probe "$ROWS" -- python buffer.py
  buffer-survives-rebalance-fixed:
    why: The position is stored with the work, and fences an old owner. A message that is sent again has a new position.
    truth: {verdict: SAFE, conditions: [resend]}
    run: on_kafka --assume resend --strict=instances --probe "$ROWS" -- python buffer.py
  second-key-only-if-new:
    why: Two events have the same body. A redelivery finds the order stored, and leaves out the seller's event.
    truth: {verdict: NOT SAFE, hazard: crash, cause: event-lost, line: 'notices.py:33'}
    run: BUG=only-if-new on_kafka --create notices -- python notices.py
  second-key-always:
    why: A redelivery repeats both events. Only a trace ID and an offset in their headers differ.
    truth: {verdict: SAFE}
    run: on_kafka --create notices -- python notices.py
  kafka-commit-covers-the-batch:
    why: The commit after the first record covers the whole poll.
    truth: {verdict: NOT SAFE, hazard: crash, cause: committed-early, line: 'batch.py:23', also: [lost-with-malformed]}
    run: BUG=commits-each MESSAGE=$ORDER on_kafka --probe "$ROWS" -- python batch.py
  kafka-poison-takes-batch:
    why: One malformed record makes its whole batch count as bad data. Each form of batch.py has this defect.
    truth: {verdict: NOT SAFE, hazard: malformed, cause: lost-with-malformed, line: none}
    run: MESSAGE=$ORDER on_kafka --strict=malformed --probe "$ROWS" -- python batch.py
  kafka-starts-at-latest:
    why: After a crash before the first commit, the next instance begins at the end of the topic.
    truth: {verdict: NOT SAFE, hazard: crash, cause: starts-at-latest, line: none, also: [lost-with-malformed]}
    run: BUG=latest MESSAGE=$ORDER on_kafka --probe "$ROWS" -- python batch.py
  kafka-restores-changelog:
    why: The work is idempotent and the commit is last. The limit fails a test that waits for acks of the changelog.
    truth: {verdict: SAFE}
    limit: 5m
    run: |
      flags+=(--ignore checkpoints) # each start adds its position
      on_kafka --create changelog --partitions 1 --instances 1 --probe "$ROWS" -- python changelog.py
  kafka-transactional-forwarder:
    why: The event and the offset are one transaction. A message that is sent again is forwarded again.
    truth: {verdict: SAFE, conditions: [resend]}
    run: KEEP_PROBES=1 on_kafka --assume resend --create shipping --probe sent -- python forwarder.py
  ack-timeout-slow-handler:
    why: A handler that outlasts the ack timeout runs again in another thread, and both pass the duplicate check.
    source: https://github.com/apache/pulsar/issues/18910
    truth: {verdict: NOT SAFE, hazard: slow, cause: overran, line: 'ack_timeout.py:29'}
    run: on pulsar --strict=slow --probe "$ROWS" -- python ack_timeout.py
  nack-reorders-key:
    why: A message that has failed once returns after the later messages of its key.
    source: https://github.com/apache/pulsar/issues/15317
    truth: {verdict: NOT SAFE, hazard: errors, cause: reordered, line: 'nack.py:22'}
    quick: true
    run: KEEP_PROBES=1 on pulsar --ordered --key tea --probe "$ROWS" -- python nack.py
  one-group-two-tags:
    why: Each member passes over the other's tag in the queues that it owns. This needs no fault.
    source: https://github.com/apache/rocketmq/issues/2954
    truth: {verdict: NOT SAFE, hazard: baseline, cause: mixed-filters, line: none}
    run: |
      mkdir done; compile TwoTags.java
      on rocketmq --header TAGS=created --probe 'dir: done' -- $JAVA -Drocketmq.log.root="$PWD/log" TwoTags
  kafka-timeout-ignored:
    why: The offset goes to the commit timer when the wait for the write times out.
    truth: {verdict: NOT SAFE, hazard: crash, cause: timer-commit, line: 'shop.py:19'}
    run: mkdir done; on_kafka --only stall -- python slow_store.py
  kafka-timeout-skipped:
    why: After a timeout, the offset of the next record covers the unfinished one.
    truth: {verdict: NOT SAFE, hazard: crash, cause: timer-commit, line: 'shop.py:19'}
    run: mkdir done; BUG=skips on_kafka --only stall -- python slow_store.py
