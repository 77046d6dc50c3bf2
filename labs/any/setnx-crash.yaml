summary: a consumer sets its marker in Redis and dies before the work
lesson: |
  SET NX says "mine", and the process dies. The redelivery finds the marker and skips an order that was never written,
  for as long as the marker lives: a day. Two systems do not commit together, whatever the order.
destination: {name: orders.marker}
messages: [order-1001, order-1002, order-1003]
consumer: {design: setnx, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-claim, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
