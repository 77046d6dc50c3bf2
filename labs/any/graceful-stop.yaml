summary: a consumer gets SIGTERM while handling a message
lesson: |
  The consumer takes no new message, finishes the current one and acknowledges it. Nothing is
  redelivered, and the next consumer continues with the next message. A deployment with an orderly
  stop causes no duplicates.
destination: {name: orders.stop}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: term}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
