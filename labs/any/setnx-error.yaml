summary: the work fails after the marker was set in Redis, and the marker stays
lesson: |
  The delivery is given back to be tried again. The second try finds the marker of the first one and skips an order
  that was never written. Compare setnx-error-delete: one word is different.
destination: {name: orders.marker}
messages: [order-1001, order-1002, order-1003]
consumer: {design: setnx, key: messageId, on-error: keep}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: before-commit, message: order-1001}}
  - {name: inspect-db}
