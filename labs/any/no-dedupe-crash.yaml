summary: a consumer without any dedupe dies between its commit and its ack
lesson: |
  The row of order-1001 was committed, the ack was not sent. The redelivery finds no marker and nothing
  that would stop it, so it writes a second row. Compare consumer-crash: one word is different.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: no-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
