brokers: [rabbitmq, rocketmq, pulsar]
summary: the broker counts the attempts and dead-letters the message
destination: {name: orders.limited, dlq: {by: broker}, max-attempts: 3}
messages: [order-1001, order-1002, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}

rabbitmq:
  summary: a quorum queue counts the attempts and dead-letters the message
  lesson: |
    The consumer does not count attempts. It rejects a message that fails, and the queue's
    x-delivery-limit ends the retries. A crash counts as an attempt too.
  destination: {name: orders.limited, queue-type: quorum, dlq: {by: broker}, max-attempts: 3}

rocketmq:
  lesson: |
    The consumer does not count attempts. It rejects a message that fails, and maxReconsumeTimes
    ends the retries. The dead letter goes to the group's own %DLQ% topic. A crash does not count
    as an attempt.

pulsar:
  summary: the broker counts the attempts, and the client library dead-letters the message
  lesson: |
    The consumer does not count attempts. It rejects a message that fails, and the client library
    (DLQPolicy) intercepts the fourth delivery and sends the dead letter.
