summary: a message that can never succeed is tried three times and ends as a dead letter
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
    The consumer sends what it could not handle to a queue from which it comes back after a while, with its
    attempts counted in a header, and after the third to the dead letters. Nothing blocks the good messages.
  destination: {name: orders.work, retry: {delay: 200ms}, dlq: {}, max-attempts: 3}

kafka:
  lesson: |
    A position cannot pass by a message that is to come again. So the consumer copies it to a topic that it reads
    too, with its attempts counted in a header, and after the third to the dead letters. Kafka knows nothing of it.
  destination: {name: orders.work, retry: {}, dlq: {}, max-attempts: 3}

rocketmq:
  lesson: |
    The broker takes back what the consumer could not handle, counts, and hands it out again from the group's
    retry topic. After the third attempt the consumer sends it to the dead letters. Nothing blocks the good messages.

pulsar:
  lesson: |
    A shared subscription takes back what the consumer could not handle, counts, and hands it out again. After the
    third attempt the consumer sends it to the dead letters. Nothing blocks the good messages.
