summary: a message that can never succeed gets at most three attempts
destination: {name: orders.work, dlq: {}, max-attempts: 3}
messages: [order-1001, order-1002, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}

rabbitmq:
  lesson: |
    The consumer sends a failed message to a retry queue, from which it returns after a delay. A
    header counts the attempts. After the third, the consumer sends a dead letter. The good
    messages are never blocked.
  destination: {name: orders.work, retry: {delay: 200ms}, dlq: {}, max-attempts: 3}

kafka:
  lesson: |
    An offset cannot leave out a message for later. The consumer therefore copies a failed message
    to a retry topic that it also reads, and counts the attempts in a header. After the third, it
    sends a dead letter. Kafka itself knows nothing of retries.
  destination: {name: orders.work, retry: {}, dlq: {}, max-attempts: 3}

rocketmq:
  lesson: |
    The broker takes a failed message back, counts the attempt, and redelivers the message from
    the group's retry topic. After the third attempt, the consumer sends a dead letter. The good
    messages are never blocked.

pulsar:
  lesson: |
    A shared subscription takes a failed message back, counts the attempt, and redelivers the
    message. After the third attempt, the consumer sends a dead letter. The good messages are
    never blocked.
