summary: a consumer without any dedupe dies between its commit and its ack
lesson: |
  The row of order-1001 was committed, but the ack was not sent. Without a marker, the redelivery
  looks like a new message, and writes a second row. Compare consumer-crash, which differs only in
  the design.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: no-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
