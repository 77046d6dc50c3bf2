brokers: [kafka, rocketmq, pulsar]
summary: an operator moves the group's offset past a backlog
lesson: |
  A single command skips the backlog. The broker then has nothing left to deliver, no consumer
  sees an error, and three confirmed orders have no row.
destination: {name: orders.reset}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: to-the-end, broker: skip}
  - {name: consumer}
  - {name: inspect-db}

pulsar:
  summary: an operator moves the subscription's cursor past a backlog
