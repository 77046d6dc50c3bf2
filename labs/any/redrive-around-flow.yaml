summary: an already processed dead letter is redriven, and a consumer that bypasses the idempotent flow repeats the work
lesson: |
  The handler failed after its commit, so that the order was written and its message became a dead letter. A
  repair script that writes the row itself, without the marker of the first flow, writes it a second time.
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
