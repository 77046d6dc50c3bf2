summary: an order is committed, its message is not sent, and the error is swallowed
lesson: |
  No transaction covers both a database and a broker. The consumer cannot notice a message that
  was never sent. Only a comparison of the paid orders with the handled orders finds the gap, and
  sends the message again. Compare outbox-crash.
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
