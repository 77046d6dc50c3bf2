summary: the broker is taken off the network before an ack and comes back
destination: {topic: orders-offline}
messages: [order-1001, order-1002]
consumer: {design: transactional-dedupe}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, hold: {at: before-ack, message: order-1001, until: {step: connect, exit: any}}}
  - {name: disconnect, broker: disconnect, after: {step: consumer-1, checkpoint: before-ack, message: order-1001}}
  - {name: connect, broker: connect}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, exit: any}}
  - {name: inspect-db}
