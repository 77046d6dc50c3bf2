summary: the marker is archived before the duplicate arrives
lesson: |
  A job deletes old markers to keep their table small. A duplicate that arrives afterwards finds
  no marker, so even the correct design writes a second row. A marker protects only as long as it
  is kept. Compare retention-window-unique.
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
