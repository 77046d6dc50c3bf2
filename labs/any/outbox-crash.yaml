summary: a relay dies after the broker's confirm and before marking the outbox row as sent
lesson: |
  An outbox loses no message, but it can send one twice: the next relay sends the order again. The
  message keeps the ID that is stored in the outbox, so the consumer finds its marker and skips
  the copy.
destination: {name: orders.outbox}
messages: [order-1001, order-1002, order-1003]
producer: {design: outbox, relay-id: stored}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: service, role: producer}
  - {name: relay-run1, role: relay, halt: {at: before-mark-sent, message: order-1001}}
  - {name: relay-run2, role: relay}
  - {name: consumer}
  - {name: inspect-db}
