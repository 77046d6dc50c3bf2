summary: two relays read the same outbox at once
lesson: |
  Both find the orders that are not marked as sent, and both send them. No lock is needed for that to be harmless: the
  messages keep the ids that stand in the outbox, and the consumer knows them.
destination: {name: orders.outbox}
messages: [order-1001, order-1002, order-1003]
producer: {design: outbox, relay-id: stored}
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: service, role: producer}
  - {name: relay-run1, role: relay, background: true, hold: {at: before-mark-sent, until: {step: relay-run2, exit: 0}}}
  - {name: relay-run2, role: relay, after: {step: relay-run1, checkpoint: before-mark-sent}}
  - {name: consumer, after: {step: relay-run1, exit: 0}}
  - {name: inspect-db}
