summary: two relays read the same outbox at once
lesson: |
  Both relays find the orders that are not marked as sent, and both send them. That is harmless
  even without a lock: each message keeps the ID that is stored in the outbox, so the consumer
  skips the copies.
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
