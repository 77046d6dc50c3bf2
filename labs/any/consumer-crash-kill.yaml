summary: a consumer is killed from outside after its business commit and before its ack
lesson: |
  The broker never saw the ack, so it delivers order-1001 again. The dedupe row committed with the
  business row turns that redelivery into one duplicate_skipped line instead of a second order.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: kill}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
