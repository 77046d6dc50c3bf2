brokers: [kafka, rocketmq]
summary: the partition moves to another consumer between the business commit and the offset commit
lesson: |
  A group stores an offset, and nothing about single messages. The consumer that takes over gets
  every message after that offset again, although neither consumer has made a mistake. Only the
  marker prevents a second row for order-1001.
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
