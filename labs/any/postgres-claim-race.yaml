summary: two PostgreSQL transactions claim the same order at the same time
destination: {name: orders.race}
database: postgres
messages: [order-1001, order-1002, order-1003, order-1001-copy]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001-copy}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: before-commit}}
  - {name: inspect-db}

kafka, rocketmq:
  messages: [order-1001, order-1002, order-1003]

rabbitmq:
  lesson: |
    Both consumers have a copy of order-1001, sent twice under two ids.
    The first one stands inside its transaction, its marker written and not committed. A SQLite file lets nobody else write
    then. PostgreSQL lets the second one begin, and makes it wait at the same key until the first commits: a duplicate.

kafka:
  lesson: |
    The first consumer stands still for longer than its session, so the group gives order-1001 to the second one.
    The first one stands inside its transaction, its marker written and not committed. A SQLite file lets nobody else write
    then. PostgreSQL lets the second one begin, and makes it wait at the same key until the first commits: a duplicate.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: before-commit}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer sorts before the first one, so the queue moves to it, with order-1001 still in the other's hands.
    The first one stands inside its transaction, its marker written and not committed. A SQLite file lets nobody else write
    then. PostgreSQL lets the second one begin, and makes it wait at the same key until the first commits: a duplicate.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: before-commit}}
    - {name: inspect-db}

pulsar:
  lesson: |
    Both consumers have a copy of order-1001, sent twice under two ids. The others are there because a standing
    consumer keeps up to three messages.
    The first one stands inside its transaction, its marker written and not committed. A SQLite file lets nobody else write
    then. PostgreSQL lets the second one begin, and makes it wait at the same key until the first commits: a duplicate.
  consumer: {design: transactional-dedupe, key: aggregateId, subscription-type: shared}
