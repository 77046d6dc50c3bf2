summary: a consumer sends a text message with an idempotency key and dies before its commit
lesson: |
  Each request carries an idempotency key, which is the same for every delivery of a message. The
  service remembers the key, and does not send the text message again. Compare effect-crash, whose
  service ignores the key.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: true}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-effect, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
