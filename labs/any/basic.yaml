summary: three orders are sent, handled and acknowledged, and nothing goes wrong
lesson: |
  Three messages, each claimed, written and acknowledged before the next one: three rows, and nothing
  is left for the consumer. No message comes a second time.
destination: {name: orders.basic}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer}
  - {name: inspect-db}

rabbitmq:
  lesson: |
    The happy path, and the measure of all others: three confirms, three deliveries, three rows, an
    empty queue. No delivery is marked as redelivered, and no duplicate is seen.
