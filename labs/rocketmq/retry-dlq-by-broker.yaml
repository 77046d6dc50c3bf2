summary: the broker counts the attempts and dead-letters the message
lesson: |
  No line of the consumer speaks of attempts: it gives back what it could not handle, and maxReconsumeTimes
  ends that. The dead letter lies in the group's own %DLQ% topic. A crash is no attempt.
destination: {topic: orders-limited, dlq: {by: broker}, max-attempts: 3}
messages: [order-1001, order-1002, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
