summary: a consumer hands a message to a pool, acknowledges at once and dies
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: async-pool, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, hold: {at: before-commit, message: order-1001},
     halt: {at: after-ack, message: order-1001,
            when: {step: consumer-run1, checkpoint: before-commit, message: order-1001}}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}

rabbitmq:
  lesson: |
    The worker is still inside its transaction when the main loop acknowledges order-1001. The
    crash rolls the work back, and the broker no longer has a copy. The message is lost, as with
    ack-first. There too, RabbitMQ marks order-1002 as redelivered, although no handler saw it.

kafka:
  lesson: |
    The worker is still inside its transaction when the main loop commits the offset after
    order-1001. The crash rolls the work back, and the group's offset has already passed the
    message. The message is lost, as with ack-first.

rocketmq:
  lesson: |
    The worker is still inside its transaction when the main loop acknowledges order-1001. The
    crash rolls the work back, and the group's offset has already passed the message. The message
    is lost, as with ack-first.

pulsar:
  lesson: |
    The worker is still inside its transaction when the main loop acknowledges order-1001. The
    crash rolls the work back, and the subscription no longer holds the message. The message is
    lost, as with ack-first.
