brokers: [kafka, rocketmq, pulsar]
summary: an operator moves the group's offset to the end, and the backlog is never handled
lesson: |
  "Skip the backlog" is one command. The broker then has nothing left to hand out, no consumer sees an error, and three
  confirmed orders have no row.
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
  summary: an operator moves the subscription's cursor to the end, and the backlog is never handled
