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
    No line of the consumer speaks of attempts: it gives back what it could not handle, and the queue's
    x-delivery-limit ends that. A crash counts as an attempt too.
  destination: {name: orders.limited, queue-type: quorum, dlq: {by: broker}, max-attempts: 3}

rocketmq:
  lesson: |
    No line of the consumer speaks of attempts: it gives back what it could not handle, and maxReconsumeTimes
    ends that. The dead letter lies in the group's own %DLQ% topic. A crash is no attempt.

pulsar:
  summary: the broker counts the attempts, and the client library dead-letters the message
  lesson: |
    No line of the consumer speaks of attempts: it gives back what it could not handle, and the client library
    (DLQPolicy) keeps the fourth delivery from it and sends the message to the dead letters itself.
