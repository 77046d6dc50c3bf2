summary: a handler fails after its effect, and the message is redelivered
lesson: |
  Nothing crashed: an error after the text message is enough. Giving the delivery back (nack, RECONSUME_LATER) means
  "do all of it again", and the service does.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: false}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: after-effect, message: order-1001}}
  - {name: inspect-db}
