summary: a consumer sends a text message and dies before its commit
lesson: |
  The text message is out, and no rollback takes it back. The redelivery finds neither marker nor row, rightly,
  and sends it again: one order, one row, two text messages. No order of claim, write and ack prevents that.
  effect-key-crash differs in one word: there the service knows the key again.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: effect-then-commit, key: messageId}
sink: {idempotent: false}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-effect, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
