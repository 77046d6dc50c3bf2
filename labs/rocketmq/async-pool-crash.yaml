summary: a consumer hands a message to a pool, acknowledges at once and dies
lesson: |
  The worker stands inside its transaction when the main loop acknowledges order-1001. The crash rolls
  the work back, and the broker's offset has passed the message: it is lost, as with ack-first.
destination: {topic: orders-crash}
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
