summary: an order is sent twice with different IDs, and the consumer deduplicates by business key
lesson: |
  What must not happen twice is the order, not the message. A marker with the business key finds the copy, whatever
  id it has. Compare copy-by-id: one word is different.
destination: {name: orders.copies}
messages: [order-1001, order-1001-copy, order-1002]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
