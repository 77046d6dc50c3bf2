summary: two consumers write the same order's marker at the same time
destination: {name: orders.race}
messages: [order-1001, order-1002, order-1003, order-1001-copy]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001-copy}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
  - {name: inspect-db}

kafka, rocketmq:
  messages: [order-1001, order-1002, order-1003]

rabbitmq:
  lesson: |
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. Both
    write the marker in the same transaction as the row. The marker's key is unique, so the
    database lets only one of them commit, whichever began first. Compare check-then-insert-race,
    where both check and both write.

kafka:
  lesson: |
    The first consumer stalls for longer than its session, so the group gives order-1001 to the
    second. Both write the marker in the same transaction as the row. The marker's key is unique,
    so the database lets only one of them commit, whichever began first. Compare
    check-then-insert-race, where both check and both write.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer's name sorts first, so the queue moves to it while the first consumer
    still works on order-1001. Both write the marker in the same transaction as the row. The
    marker's key is unique, so the database lets only one of them commit, whichever began first.
    Compare check-then-insert-race, where both check and both write.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

pulsar:
  lesson: |
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. The
    other orders are there because a stalled consumer keeps up to three messages. Both write the
    marker in the same transaction as the row. The marker's key is unique, so the database lets
    only one of them commit, whichever began first. Compare check-then-insert-race, where both
    check and both write.
  consumer: {design: transactional-dedupe, key: aggregateId, subscription-type: shared}
