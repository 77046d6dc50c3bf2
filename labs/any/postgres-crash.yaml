summary: a consumer with PostgreSQL dies after its commit and before its ack
lesson: |
  What holds for a file holds for a server: marker and business row are one transaction, and the redelivery finds the
  marker. Nothing but `database` differs from consumer-crash.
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
