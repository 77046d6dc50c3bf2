summary: a consumer sets its marker in Redis and dies before the work
lesson: |
  SET NX writes the marker, and then the process dies. For as long as the marker lives, here a
  day, a redelivery skips an order that has no row. Two systems cannot commit together, in
  whichever order they are written.
destination: {name: orders.marker}
messages: [order-1001, order-1002, order-1003]
consumer: {design: setnx, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-claim, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
