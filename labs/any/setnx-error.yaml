summary: the work fails after the marker was set in Redis, and the marker stays
lesson: |
  The consumer returns the message for a retry. The second attempt finds the marker of the first,
  and skips an order that has no row. Compare setnx-error-delete, which deletes the marker after
  the error.
destination: {name: orders.marker}
messages: [order-1001, order-1002, order-1003]
consumer: {design: setnx, key: messageId, on-error: keep}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: before-commit, message: order-1001}}
  - {name: inspect-db}
