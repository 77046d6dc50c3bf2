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
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. The
    first consumer pauses inside its transaction, with its marker written but not committed.
    SQLite would now block every other writer. PostgreSQL lets the second consumer begin, makes it
    wait at the same key until the first commits, and then reports a duplicate.

kafka:
  lesson: |
    The first consumer stalls for longer than its session, so the group gives order-1001 to the
    second. The first consumer pauses inside its transaction, with its marker written but not
    committed. SQLite would now block every other writer. PostgreSQL lets the second consumer
    begin, makes it wait at the same key until the first commits, and then reports a duplicate.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: before-commit}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer's name sorts first, so the queue moves to it while the first consumer
    still works on order-1001. The first consumer pauses inside its transaction, with its marker
    written but not committed. SQLite would now block every other writer. PostgreSQL lets the
    second consumer begin, makes it wait at the same key until the first commits, and then reports
    a duplicate.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: before-commit}}
    - {name: inspect-db}

pulsar:
  lesson: |
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. The
    other orders are there because a stalled consumer keeps up to three messages. The first
    consumer pauses inside its transaction, with its marker written but not committed. SQLite
    would now block every other writer. PostgreSQL lets the second consumer begin, makes it wait
    at the same key until the first commits, and then reports a duplicate.
  consumer: {design: transactional-dedupe, key: aggregateId, subscription-type: shared}
