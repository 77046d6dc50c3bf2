summary: the response to a send is lost, and the producer resends the order as a new message
lesson: |
  The broker has both copies. They are two messages, so neither is marked as redelivered. A
  consumer that identifies the order by the message's ID does the work twice.
destination: {name: orders.retry}
messages: [order-1001, order-1002, order-1003]
producer: {design: retry-new-id}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer, fail: {at: before-confirm, message: order-1001}}
  - {name: consumer}
  - {name: inspect-db}
