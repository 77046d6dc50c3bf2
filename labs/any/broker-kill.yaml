summary: the broker is killed while holding confirmed messages and is restarted
lesson: |
  A confirm promises that a message is on disk, or as safe as that. After SIGKILL and a start on
  the same data, the broker delivers each of the three messages once, and the consumer notices
  nothing.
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
    A confirm promises that a message is on disk, or as safe as that. After SIGKILL and a start on
    the same data, the broker delivers each of the three messages once, and the consumer notices
    nothing. The promise covers only messages: RabbitMQ 3.10 writes a queue's definition later, so
    a kill right after the declaration can lose the queue with its messages. The lab therefore
    begins with an orderly restart, which puts the queue on disk.
  steps:
    - {name: setup}
    - {name: settle, broker: restart}
    - {name: producer}
    - {name: kill, broker: kill}
    - {name: start, broker: start}
    - {name: look, inspect: broker}
    - {name: consumer}
    - {name: inspect-db}
