summary: a message is sent, and then its producer's own transaction is rolled back
lesson: |
  A sent message cannot be taken back. The consumer handles an order that the producer has rolled
  back.
destination: {name: orders.phantom}
messages: [order-1001, order-1002, order-1003]
producer: {design: send-then-commit}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-commit, message: order-1001}}
  - {name: consumer}
  - {name: inspect-db}
  - {name: placed, role: inspect-db, store: service}
