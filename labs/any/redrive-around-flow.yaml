summary: an already processed dead letter is redriven to a consumer that ignores the marker
lesson: |
  The handler failed after its commit, so the order has its row and its message became a dead
  letter. A repair script that ignores the usual consumer's marker writes the row a second time.
destination: {name: orders.redrive, dlq: {}, max-attempts: 1}
messages: [order-1001, order-1002, order-1003]
consumer: {key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: before-ack, message: order-1003}}
  - {name: redrive}
  - {name: repair, role: consumer, consumer: {design: no-dedupe}}
  - {name: inspect-db}
