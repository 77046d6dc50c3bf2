summary: a consumer commits its business row and dies before writing the marker
lesson: |
  The row is committed, but the marker is not. The redelivery finds no marker, and writes a second
  row.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: business-first, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-commit, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
