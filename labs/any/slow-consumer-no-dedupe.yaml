summary: a consumer without a marker stalls on a message, a second consumer takes over, and the first resumes late
destination: {name: orders.slow}
messages: [order-1001, order-1002, order-1003]
consumer: {design: no-dedupe}

rabbitmq:
  lesson: |
    The broker drops a consumer that misses its heartbeats, and delivers the message to another
    consumer. The first consumer wakes up, knows nothing of this, and continues its work. Without
    a marker, the order gets two rows.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {heartbeat: 2s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

kafka:
  lesson: |
    The group drops a member that misses its heartbeats, and another member reads the partition
    from the last committed offset. The first consumer wakes up, knows nothing of this, and
    continues its work. Without a marker, the order gets two rows.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 2s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The queue moves to the instance whose name sorts first, which reads from the last committed
    offset. The first consumer wakes up, knows nothing of this, and continues its work. Without a
    marker, the order gets two rows.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, consumer: {instance: b}, background: true, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

pulsar:
  lesson: |
    The broker disconnects a consumer that answers no ping, and delivers its messages to another
    consumer. The first consumer wakes up, knows nothing of this, and continues its work. Without
    a marker, the order gets two rows.
  consumer: {design: no-dedupe, subscription-type: shared}
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}
