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
    A backlog does not wait for ever. When the time of the queue is over, its messages go, whether anybody has read them or
    not: nobody gets an error, and nothing is left that could be counted. Watch the age of the oldest message, not only how many wait.
  destination: {name: orders.kept, retention: 2s}

kafka:
  lesson: |
    A backlog does not wait for ever. When the time of the topic is over, its messages go, whether anybody has read them or
    not: nobody gets an error, and nothing is left that could be counted. Watch the age of the oldest message, not only how many wait.
  destination: {name: orders.kept, retention: 4s}
