brokers: [kafka, rocketmq, pulsar]
summary: an operator rewinds the group's offset
lesson: |
  The broker keeps messages after they are handled, and only the offset keeps a consumer from
  reading them again. After a rewind, they look like new messages. Only the markers in the
  database show that the work is done.
destination: {name: orders.reset}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer}
  - {name: back, broker: rewind}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}

pulsar:
  summary: an operator rewinds the subscription's cursor
