summary: a consumer gets SIGTERM while handling a message, and SIGKILL before the ack
lesson: |
  A platform waits for some seconds and then kills. Work that was committed and not acknowledged comes again, as after
  any crash; the marker beside the business row makes a skipped duplicate of it.
destination: {name: orders.stop}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001, how: term-kill}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
