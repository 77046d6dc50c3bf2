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
    The worker stands inside its transaction when the main loop acknowledges order-1001. The crash rolls
    the work back, and the broker has no copy any more: the message is lost, as with ack-first. As there,
    what is marked as redelivered is order-1002, which no code ever saw.

kafka:
  lesson: |
    The worker stands inside its transaction when the main loop commits the position behind order-1001.
    The crash rolls the work back, and the group has passed the message: it is lost, as with ack-first.

rocketmq:
  lesson: |
    The worker stands inside its transaction when the main loop acknowledges order-1001. The crash rolls
    the work back, and the broker's offset has passed the message: it is lost, as with ack-first.

pulsar:
  lesson: |
    The worker stands inside its transaction when the main loop acknowledges order-1001. The crash rolls
    the work back, and the subscription does not hold the message any more: it is lost, as with ack-first.
