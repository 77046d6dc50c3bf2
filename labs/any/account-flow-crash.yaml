summary: a consumer credits money with a numbered ledger entry and dies before the ack
lesson: |
  The ledger entry has a unique number, and is committed with the balance. The redelivery of
  order-1001 finds that number taken, so nothing is credited twice. Compare balance-only-crash,
  which differs only in the design.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: account-flow, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
