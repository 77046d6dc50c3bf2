summary: an already processed dead letter is redriven to the usual consumer
lesson: |
  The handler failed after its commit, so the order has its row and its message became a dead
  letter. A redriven message must pass the usual consumer's marker, because only that marker shows
  that the work is done.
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
