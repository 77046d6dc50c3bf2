summary: the marker is archived, and the database itself refuses the second row
lesson: |
  Whatever happened to the marker, there is one row for an order: the table has a unique business key. The marker of
  the second try is rolled back with it. Compare retention-window: one line is different.
destination: {name: orders.retention}
business-key: unique
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: archive}
  - {name: archived, role: inspect-db}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
