summary: the marker is archived, and the orders have a unique key
lesson: |
  The marker is gone, but the table of orders has a unique business key, so the database refuses a
  second row. The new marker is rolled back with that row. Compare retention-window, which lacks
  the unique key.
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
