summary: an already processed dead letter is redriven, and the idempotent flow skips the duplicate
lesson: |
  The handler failed after its commit, so that the order was written and its message became a dead letter. Who
  reads what was put back has to use the marker of the first flow: only that knows the work to be done.
destination: {name: orders.redrive, dlq: {}, max-attempts: 1}
messages: [order-1001, order-1002, order-1003]
consumer: {key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: before-ack, message: order-1003}}
  - {name: redrive}
  - {name: repair, role: consumer, consumer: {design: transactional-dedupe}}
  - {name: inspect-db}
