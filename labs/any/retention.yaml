brokers: [rabbitmq, kafka]
summary: the consumer returns after the broker's retention has expired
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe}
steps:
  - {name: setup}
  - {name: producer}
  - {name: backlog, inspect: broker}
  - {name: consumer, after: {broker: left, is: 0}}
  - {name: inspect-db}

rabbitmq:
  lesson: |
    A backlog does not wait for ever. When the queue's retention expires, the broker deletes the
    messages, read or not. No client gets an error, and nothing is left to count. Monitor the age
    of the oldest message, and not only the length of the backlog.
  destination: {name: orders.kept, retention: 2s}

kafka:
  lesson: |
    A backlog does not wait for ever. When the topic's retention expires, the broker deletes the
    messages, read or not. No client gets an error, and nothing is left to count. Monitor the age
    of the oldest message, and not only the length of the backlog.
  destination: {name: orders.kept, retention: 4s}
