summary: a consumer sends a text message and dies before its commit
lesson: |
  The text message is sent, and no rollback can take it back. The redelivery finds neither marker
  nor row, and sends it again: one order, one row, two text messages. No order of marker, row and
  ack prevents that. Compare effect-key-crash, where the service recognizes the repeated request.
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
