summary: the work fails after the marker was set in Redis, and the marker is deleted
lesson: |
  A consumer that deletes the marker after an error can try again. That helps only with errors: a
  process that dies deletes nothing. Compare setnx-crash.
destination: {name: orders.marker}
messages: [order-1001, order-1002, order-1003]
consumer: {design: setnx, key: messageId, on-error: delete}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer, fail: {at: before-commit, message: order-1001}}
  - {name: inspect-db}
