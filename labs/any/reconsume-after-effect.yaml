summary: a handler fails after its effect, and the message is redelivered
lesson: |
  Nothing has crashed: an error after the text message is enough. Returning a message to the
  broker (a nack, or RECONSUME_LATER) repeats the whole handler, so the service sends the text
  message again.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: false}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: after-effect, message: order-1001}}
  - {name: inspect-db}
