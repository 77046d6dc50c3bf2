summary: a consumer keeps its dedupe keys in a map and dies before the ack
lesson: |
  The map would have caught a second copy in the same process. The map died with the process, so
  the redelivery writes a second row.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: memory-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
