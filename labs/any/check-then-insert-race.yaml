summary: two consumers look for the same order's row at the same time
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
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. Both
    look for the row before either has written it, so both write it. A check outside the
    transaction is out of date when the transaction begins. Compare claim-race, where a unique key
    decides.

kafka:
  lesson: |
    The first consumer stalls for longer than its session, so the group gives order-1001 to the
    second. Both look for the row before either has written it, so both write it. A check outside
    the transaction is out of date when the transaction begins. Compare claim-race, where a unique
    key decides.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 1s}, freeze: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-check}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The second consumer's name sorts first, so the queue moves to it while the first consumer
    still works on order-1001. Both look for the row before either has written it, so both write
    it. A check outside the transaction is out of date when the transaction begins. Compare
    claim-race, where a unique key decides.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {instance: b}, hold: {at: after-check, message: order-1001, until: {step: consumer-2, status: business_committed, message: order-1001}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-check}}
    - {name: inspect-db}

pulsar:
  lesson: |
    The producer has sent order-1001 twice with different IDs, and each consumer has a copy. The
    other orders are there because a stalled consumer keeps up to three messages. Both look for
    the row before either has written it, so both write it. A check outside the transaction is out
    of date when the transaction begins. Compare claim-race, where a unique key decides.
  consumer: {design: check-then-insert, key: aggregateId, subscription-type: shared}
