summary: an order is sent twice with different IDs, and the consumer deduplicates by message ID
lesson: |
  A producer that is not sure whether a message arrived sends it again, here with a new ID. The
  broker redelivers nothing, and the marker for the first ID does not match the second, so the
  order gets two rows. Compare copy-by-key.
destination: {name: orders.copies}
messages: [order-1001, order-1001-copy, order-1002]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
