summary: two consumers claim the same order, and only the first claim succeeds
lesson: |
  The second consumer sorts before the first one, so the queue moves to it, with order-1001 still in the other's hands.
  Both claim its key in the transaction that writes the row. The key is unique, so the database lets one of them win,
  whoever began first. Compare check-then-insert-race, where both look and both write.
destination: {topic: orders-race}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
  - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-delivery}}
  - {name: inspect-db}
