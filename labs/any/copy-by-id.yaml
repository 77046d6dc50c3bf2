summary: an order is sent twice with different IDs, and the consumer deduplicates by message ID
lesson: |
  A producer that is not sure whether the first one arrived sends again, and gives the copy a new id. The broker
  redelivers nothing, and the marker of the first id says nothing about the second: two rows. Compare copy-by-key.
destination: {name: orders.copies}
messages: [order-1001, order-1001-copy, order-1002]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
