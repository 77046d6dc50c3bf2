summary: a consumer dies before the effect, and its successor asks the service and performs the effect
lesson: |
  The marker of order-1001 says "begun", as in two-phase-claim-crash, but nothing was sent yet. A
  consumer that took the marker as proof would lose the text message. This consumer asks the
  service, and then sends it.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: two-phase-claim, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-claim, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
