summary: a consumer sends a text message and dies before its commit, and the service recognizes the idempotency key
lesson: |
  The consumer sends an idempotency key with each request, the same for every delivery of a message. The service
  remembers it and sends nothing a second time. Compare effect-crash: one word is different.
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
