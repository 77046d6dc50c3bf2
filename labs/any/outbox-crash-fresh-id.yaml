summary: a relay that assigns a new ID to each send dies before marking the outbox row as sent
lesson: |
  The relay generates the ID when it sends, so the second send has another ID, which matches no
  marker.
destination: {name: orders.outbox}
messages: [order-1001, order-1002, order-1003]
producer: {design: outbox, relay-id: fresh}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: service, role: producer}
  - {name: relay-run1, role: relay, halt: {at: before-mark-sent, message: order-1001}}
  - {name: relay-run2, role: relay}
  - {name: consumer}
  - {name: inspect-db}
