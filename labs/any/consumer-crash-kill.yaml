summary: a consumer is killed from outside after its business commit and before its ack
lesson: |
  The broker never got the ack, so it delivers order-1001 again. The marker was committed with the
  row, so the second consumer finds it and skips the message.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: kill}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
