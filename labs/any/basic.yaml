summary: three orders are sent, handled and acknowledged without a fault
lesson: |
  The consumer commits the marker and the row of each message, and acknowledges it before it takes
  the next. Three messages leave three rows, and none is delivered twice. The other labs depart
  from this run.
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
    Three confirms and three deliveries leave three rows and an empty queue. No message is marked
    as redelivered, and the consumer sees no duplicate. The other labs depart from this run.
