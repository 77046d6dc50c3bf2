summary: a consumer dies after its business commit and before its ack
lesson: |
  The broker never got the ack, so it delivers order-1001 again. The marker was committed with the
  row, so the second consumer finds it and skips the message.
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: before-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}

kafka:
  lesson: |
    The offset was never committed, so Kafka delivers order-1001 again. Kafka knows only offsets,
    and does not mark the message as redelivered. The marker was committed with the row, so the
    second consumer finds it and skips the message. That consumer uses the same group.instance.id,
    so the group does not wait for the dead member's session to end.

rocketmq:
  lesson: |
    The offset was never committed, so RocketMQ delivers order-1001 again. Its reconsumeTimes is
    0, because RocketMQ counts retries and not crashes. The marker was committed with the row, so
    the second consumer finds it and skips the message.

pulsar:
  lesson: |
    The subscription still holds order-1001, so Pulsar delivers it again. Its redeliveryCount is
    0, because Pulsar counts nacks and not crashes. The marker was committed with the row, so the
    second consumer finds it and skips the message.
