brokers: [kafka, rocketmq, pulsar]
summary: an operator rewinds the group's offset, and every message is redelivered
lesson: |
  A log keeps what was handled, and a position is all that stands between a consumer and doing it once more. The broker
  marks nothing: these deliveries look like new ones, and only the markers in the database know better.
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
  summary: an operator rewinds the subscription's cursor, and every message is redelivered
