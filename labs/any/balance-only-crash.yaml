summary: a consumer credits money without a ledger entry and dies before the ack
lesson: |
  The redelivery of order-1001 credits the amount again, so customer-42 has 398.00 instead of
  199.00. No query can detect that later, because nothing records how the balance came about.
  Compare account-flow-crash, which differs only in the design.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: balance-only, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
