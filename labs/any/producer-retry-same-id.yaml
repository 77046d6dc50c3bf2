summary: the response to a send is lost, and the producer resends the same message
lesson: |
  The producer chooses the ID before its first send, so the consumer can recognize the second
  copy.
destination: {name: orders.retry}
messages: [order-1001, order-1002, order-1003]
producer: {design: retry-same-id}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-confirm, message: order-1001}}
  - {name: consumer}
  - {name: inspect-db}
