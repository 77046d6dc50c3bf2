summary: a consumer gets SIGTERM while handling a message, and SIGKILL before the ack
lesson: |
  A platform waits for some seconds after SIGTERM, and then kills the process. Work that was
  committed but not acknowledged is redelivered, as after any crash. The next consumer finds the
  marker, and skips the message.
destination: {name: orders.stop}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: term-kill}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
