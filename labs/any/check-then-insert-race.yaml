summary: two consumers check for the same order, and both insert a row
destination: {name: orders.race}
messages: [order-1001, order-1002, order-1003, order-1001-copy]
consumer: {design: check-then-insert, key: aggregateId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001-copy}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-check}}
  - {name: inspect-db}

kafka, rocketmq:
  messages: [order-1001, order-1002, order-1003]

rabbitmq:
  lesson: |
    Both consumers have a copy of order-1001, sent twice under two ids.
    Both look for its row before either has written one, and both write. What is looked up outside the transaction is
    old when the transaction begins. Compare claim-race, where a unique key decides.

kafka:
  lesson: |
    The first consumer stands still for longer than its session, so the group gives order-1001 to the second one.
    Both look for its row before either has written one, and both write. What is looked up outside the transaction is
    old when the transaction begins. Compare claim-race, where a unique key decides.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-check}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer sorts before the first one, so the queue moves to it, with order-1001 still in the other's hands.
    Both look for its row before either has written one, and both write. What is looked up outside the transaction is
    old when the transaction begins. Compare claim-race, where a unique key decides.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-check}}
    - {name: inspect-db}

pulsar:
  lesson: |
    Both consumers have a copy of order-1001, sent twice under two ids. The others are there because a standing
    consumer keeps up to three messages.
    Both look for its row before either has written one, and both write. What is looked up outside the transaction is
    old when the transaction begins. Compare claim-race, where a unique key decides.
  consumer: {design: check-then-insert, key: aggregateId, subscription-type: shared}
