summary: an order is sent twice with different IDs, and the consumer deduplicates by business key
lesson: |
  It is the order that must not be handled twice, and not the message. A marker with the business
  key matches the copy, whatever its ID. Compare copy-by-id, which differs only in the key.
destination: {name: orders.copies}
messages: [order-1001, order-1001-copy, order-1002]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
