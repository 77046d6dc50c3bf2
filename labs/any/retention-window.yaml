summary: the marker is archived before the duplicate arrives
lesson: |
  A job keeps the table of markers small. A message that comes again after that finds no marker, and the right design
  writes a second row: a marker protects only as long as it is kept. Compare retention-window-unique.
destination: {name: orders.retention}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: archive}
  - {name: archived, role: inspect-db}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
