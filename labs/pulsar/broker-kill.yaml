summary: the broker is killed while holding confirmed messages and is restarted
lesson: |
  A confirm is a promise: the messages are on disk, or as good as there. After SIGKILL and a start on
  the same data all three are handed out, each once, to a consumer that knows nothing of it.
requires: [durable]
destination: {topic: orders-kept}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: kill, broker: kill}
  - {name: start, broker: start}
  - {name: look, inspect: broker}
  - {name: consumer}
  - {name: inspect-db}
