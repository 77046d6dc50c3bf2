summary: a relay that assigns a new ID to each send dies before marking the outbox row as sent
lesson: |
  An id that is made at the send is another one the second time, and no marker knows it.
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
