summary: two PostgreSQL transactions claim the same order at the same time
lesson: |
  Both consumers have a copy of order-1001, sent twice under two ids.
  The first one stands inside its transaction, its marker written and not committed. A SQLite file lets nobody else write
  then. PostgreSQL lets the second one begin, and makes it wait at the same key until the first commits: a duplicate.
destination: {queue: orders.race}
database: postgres
messages: [order-1001, order-1002, order-1003, order-1001-copy]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: before-commit, message: order-1001, until: {step: consumer-2, checkpoint: after-delivery, message: order-1001-copy}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: before-commit}}
  - {name: inspect-db}
