summary: an order arrives in two messages, and the consumer detects the duplicate by business key
lesson: |
  An id is the message's, a business key the order's. A marker about the key meets the second copy, whatever id it has.
destination: {name: orders.retry}
messages: [order-1001, order-1002, order-1003]
producer: {design: retry-new-id}
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-confirm, message: order-1001}}
  - {name: consumer}
  - {name: inspect-db}
