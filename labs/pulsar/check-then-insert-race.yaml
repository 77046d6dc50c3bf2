summary: two consumers check for the same order, and both insert a row
lesson: |
  Both consumers have a copy of order-1001, sent twice under two ids. The others are there because a standing
  consumer keeps up to three messages.
  Both look for its row before either has written one, and both write. What is looked up outside the transaction is
  old when the transaction begins. Compare claim-race, where a unique key decides.
destination: {topic: orders-race}
messages: [order-1001, order-1002, order-1003, order-1001-copy]
consumer: {design: check-then-insert, key: aggregateId, subscription-type: shared}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001-copy}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-check}}
  - {name: inspect-db}
