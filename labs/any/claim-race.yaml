summary: two consumers claim the same order, and only the first claim succeeds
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
    Both consumers have a copy of order-1001, sent twice under two ids.
    Both claim its key in the transaction that writes the row. The key is unique, so the database lets one of them win,
    whoever began first. Compare check-then-insert-race, where both look and both write.

kafka:
  lesson: |
    The first consumer stands still for longer than its session, so the group gives order-1001 to the second one.
    Both claim its key in the transaction that writes the row. The key is unique, so the database lets one of them win,
    whoever began first. Compare check-then-insert-race, where both look and both write.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer sorts before the first one, so the queue moves to it, with order-1001 still in the other's hands.
    Both claim its key in the transaction that writes the row. The key is unique, so the database lets one of them win,
    whoever began first. Compare check-then-insert-race, where both look and both write.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

pulsar:
  lesson: |
    Both consumers have a copy of order-1001, sent twice under two ids. The others are there because a standing
    consumer keeps up to three messages.
    Both claim its key in the transaction that writes the row. The key is unique, so the database lets one of them win,
    whoever began first. Compare check-then-insert-race, where both look and both write.
  consumer: {design: transactional-dedupe, key: aggregateId, subscription-type: shared}
