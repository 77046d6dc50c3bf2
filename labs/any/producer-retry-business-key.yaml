summary: an order arrives in two messages, and the consumer deduplicates by business key
lesson: |
  An ID identifies a message, and a business key identifies an order. A marker with the business
  key matches the second copy, whatever its ID.
destination: {name: orders.retry}
messages: [order-1001, order-1002, order-1003]
producer: {design: retry-new-id}
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-confirm, message: order-1001}}
  - {name: consumer}
  - {name: inspect-db}
