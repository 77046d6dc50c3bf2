summary: a consumer commits its marker separately and dies before its business write
lesson: |
  The marker says that order-1001 was handled, but the crash came before the row. The redelivery
  finds the marker, and skips work that was never done. The message is lost, although the broker
  delivered it twice.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: split-transaction, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-claim, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
