summary: a consumer stalls on a message, a second consumer takes over, and the first resumes late
lesson: |
  The group gives up a member whose heartbeats stay away, and its partition with everything uncommitted goes to another one.
  When the first wakes up it knows nothing of this and does its work: the marker shows it that it was done.
destination: {topic: orders.slow}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, membership: dynamic}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, consumer: {session: 2s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
  - {name: inspect-db}
