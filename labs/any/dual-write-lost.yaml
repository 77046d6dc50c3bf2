summary: an order is committed, its message is not sent, and the error is swallowed
lesson: |
  A database and a broker have no transaction in common. Nobody downstream sees that something is missing: only a comparison
  of what was paid with what was done finds the order, and sends it again.
destination: {name: orders.dual}
messages: [order-1001, order-1002, order-1003]
producer: {design: swallow-error}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-publish, message: order-1001}}
  - {name: consumer-run1, role: consumer}
  - {name: before, role: inspect-db}
  - {name: paid, role: inspect-db, store: service}
  - {name: reconcile}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
