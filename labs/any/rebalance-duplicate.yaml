brokers: [kafka, rocketmq]
summary: the partition moves to another consumer between the business commit and the offset commit
lesson: |
  The group knows a position and no messages. What was done behind it is done again by whoever takes over, and neither
  consumer has made a mistake: only the marker in the database keeps order-1001 from a second row.
destination: {name: orders.rebalance}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe}

kafka:
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 2s}, freeze: {at: before-ack, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: before-ack}}
    - {name: inspect-db}

rocketmq:
  summary: the queue moves to another consumer between the business commit and the offset commit
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, consumer: {instance: b}, background: true, freeze: {at: before-ack, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: before-ack}}
    - {name: inspect-db}
