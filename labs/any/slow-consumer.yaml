summary: a consumer stalls on a message, a second consumer takes over, and the first resumes late
destination: {name: orders.slow}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe}

rabbitmq:
  lesson: |
    The broker gives up a client whose heartbeats stay away, and hands its message to another one.
    When the first wakes up it knows nothing of this and does its work: the marker shows it that it was done.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {heartbeat: 2s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

kafka:
  lesson: |
    The group gives up a member whose heartbeats stay away, and its partition with everything uncommitted goes to another one.
    When the first wakes up it knows nothing of this and does its work: the marker shows it that it was done.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, consumer: {session: 2s}, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

rocketmq:
  lesson: |
    The queue goes to the instance whose name sorts first, with everything whose offset the broker does not know.
    When the first wakes up it knows nothing of this and does its work: the marker shows it that it was done.
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, consumer: {instance: b}, background: true, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, consumer: {instance: a}, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}

pulsar:
  lesson: |
    The broker closes the connection of a client that answers no ping, and hands its messages to another one. When the first
    wakes up it knows nothing of this and does its work: the marker shows it that it was done. The broker takes its late
    acknowledgement without a word.
  consumer: {design: transactional-dedupe, subscription-type: shared}
  steps:
    - {name: setup}
    - {name: producer}
    - {name: consumer-1, role: consumer, background: true, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
    - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
    - {name: inspect-db}
