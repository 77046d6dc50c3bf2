summary: a quorum queue counts the attempts and dead-letters the message
lesson: |
  No line of the consumer speaks of attempts: it gives back what it could not handle, and the queue's
  x-delivery-limit ends that. A crash counts as an attempt too.
destination: {queue: orders.limited, queue-type: quorum, dlq: {by: broker}, max-attempts: 3}
messages: [order-1001, order-1002, poison-message]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}
