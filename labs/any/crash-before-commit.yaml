summary: a consumer dies inside its transaction, before the commit
lesson: |
  The transaction was never committed, so the crash leaves neither the row nor the marker, as the
  inspection between the two consumers shows. The redelivery is handled like a first delivery.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-commit, message: order-1001}}
  - {name: inspect-between, role: inspect-db}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
