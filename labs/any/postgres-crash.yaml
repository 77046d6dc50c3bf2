summary: a consumer with PostgreSQL dies after its commit and before its ack
lesson: |
  PostgreSQL behaves like SQLite here: the marker and the row are in one transaction, and the
  redelivery finds the marker. Only `database` differs from consumer-crash.
destination: {name: orders.crash}
database: postgres
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
