summary: a consumer dies after the effect, and its successor asks the service instead of repeating the effect
lesson: |
  The marker of order-1001 says "begun", so the next consumer cannot know whether the text message
  was sent. It asks the service, learns that it was, and only writes the row. Compare
  two-phase-claim-resend, where the answer is no.
destination: {name: orders.effect}
messages: [order-1001, order-1002, order-1003]
consumer: {design: two-phase-claim, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-effect, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
