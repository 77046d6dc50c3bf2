summary: an external service performs the effect, but its response is lost
lesson: |
  The consumer asks the service for a text message, and the connection breaks in mid-answer. Nobody can tell that from
  a request that never arrived: the handler fails, the message comes again, and so does the text message.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: false, answer: cut, message: order-1001}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
