summary: an external service performs the effect, but its response is lost
lesson: |
  The consumer asks the service to send a text message, and the connection breaks during the
  response. The consumer cannot tell this from a request that never arrived. Its handler fails,
  the message is redelivered, and the text message is sent again.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: false, answer: cut, message: order-1001}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
