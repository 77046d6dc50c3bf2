summary: a consumer dies after sending a dead letter and before acknowledging the original
lesson: |
  Sending the dead letter and acknowledging the original are two steps, and a crash between them
  leaves both messages. The original is redelivered for its third attempt, and becomes a second
  dead letter with the same messageId.
destination: {name: orders.work, dlq: {}, max-attempts: 3}
messages: [order-1001, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-dlq, message: poison-message}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}

rabbitmq:
  destination: {name: orders.work, retry: {delay: 200ms}, dlq: {}, max-attempts: 3}

kafka:
  destination: {name: orders.work, retry: {}, dlq: {}, max-attempts: 3}

pulsar:
  lesson: |
    Sending the dead letter and acknowledging the original are two steps, and a crash between them
    leaves both messages. Pulsar counts attempts in memory, and only while the subscription has a
    consumer, so the original starts again at its first attempt.
