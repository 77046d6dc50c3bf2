summary: the broker is killed while holding confirmed messages and is restarted
lesson: |
  A confirm is a promise: the messages are on disk, or as good as there. After SIGKILL and a start on
  the same data all three are handed out, each once, to a consumer that knows nothing of it.
requires: [durable]
destination: {name: orders.kept}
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

rabbitmq:
  lesson: |
    A confirm is a promise: the messages are on disk, or as good as there. After SIGKILL and a start on
    the same data all three are handed out, each once, to a consumer that knows nothing of it. The promise
    is about messages: RabbitMQ 3.10 writes a queue's definition behind, and a kill a moment after the
    declaration can lose queue and messages. A restart in order, before them, puts it on disk.
  steps:
    - {name: setup}
    - {name: settle, broker: restart}
    - {name: producer}
    - {name: kill, broker: kill}
    - {name: start, broker: start}
    - {name: look, inspect: broker}
    - {name: consumer}
    - {name: inspect-db}
