summary: a consumer marks an order as paid with a conditional update and dies before the ack
lesson: |
  UPDATE ... WHERE status='WAIT_PAY' changes a row only once, so the redelivery of order-1001
  changes nothing. The state of the row serves as the marker.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: state-machine, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}
