summary: a consumer gets SIGTERM while handling a message and finishes the message
lesson: |
  A consumer that takes no new message, finishes the one it has and acknowledges it leaves nothing to repeat:
  the next one goes on where it stopped. This is what a deployment costs when the stop is orderly.
destination: {name: orders.stop}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: term}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
