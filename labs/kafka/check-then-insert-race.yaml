summary: two consumers check for the same order, and both insert a row
lesson: |
  The first consumer stands still for longer than its session, so the group gives order-1001 to the second one.
  Both look for its row before either has written one, and both write. What is looked up outside the transaction is
  old when the transaction begins. Compare claim-race, where a unique key decides.
destination: {topic: orders.race}
messages: [order-1001, order-1002, order-1003]
consumer: {design: check-then-insert, key: aggregateId, membership: dynamic}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-check}}
  - {name: inspect-db}
