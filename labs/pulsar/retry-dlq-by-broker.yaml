summary: the broker counts the attempts, and the client library dead-letters the message
lesson: |
  No line of the consumer speaks of attempts: it gives back what it could not handle, and the client library
  (DLQPolicy) keeps the fourth delivery from it and sends the message to the dead letters itself.
destination: {topic: orders-limited, dlq: {by: broker}, max-attempts: 3}
messages: [order-1001, order-1002, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
