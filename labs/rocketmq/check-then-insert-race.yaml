summary: two consumers check for the same order, and both insert a row
lesson: |
  The second consumer sorts before the first one, so the queue moves to it, with order-1001 still in the other's hands.
  Both look for its row before either has written one, and both write. What is looked up outside the transaction is
  old when the transaction begins. Compare claim-race, where a unique key decides.
destination: {topic: orders-race}
messages: [order-1001, order-1002, order-1003]
consumer: {design: check-then-insert, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
  - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-check}}
  - {name: inspect-db}
