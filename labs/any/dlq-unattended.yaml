summary: a dead letter waits until an operator redrives the queue
lesson: |
  The handler's error has been fixed, but a dead letter never returns by itself. An operator must
  redrive it. The usual handler then writes the order's row once.
destination: {name: orders.unattended, dlq: {}, max-attempts: 3}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-broken, role: consumer, fail: {at: before-commit, message: order-1003, times: 3}}
  - {name: unattended, inspect: broker}
  - {name: redrive}
  - {name: consumer-mended, role: consumer}
  - {name: inspect-db}

rabbitmq:
  destination: {name: orders.unattended, retry: {delay: 200ms}, dlq: {}, max-attempts: 3}

kafka:
  destination: {name: orders.unattended, retry: {}, dlq: {}, max-attempts: 3}

rocketmq:
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-broken, role: consumer, fail: {at: before-commit, message: order-1003, times: 3}}
    - {name: unattended, inspect: broker}
    - {name: inspect-tools}
    - {name: redrive}
    - {name: consumer-mended, role: consumer}
    - {name: inspect-db}
