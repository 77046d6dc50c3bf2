summary: a consumer acknowledges first and dies before its business write
destination: {name: orders.crash}
messages: [order-1001, order-1002, order-1003]
consumer: {design: ack-first, key: messageId}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-run1, role: consumer, halt: {at: after-ack, message: order-1001}}
  - {name: consumer-run2, role: consumer}
  - {name: inspect-db}

rabbitmq:
  lesson: |
    The ack told the broker to forget order-1001, and the write never came: the message is lost, and
    nothing is redelivered that could repair it. What RabbitMQ marks as redelivered is order-1002: it was
    pushed into the dying process the moment the ack arrived, and no code ever saw it.

kafka:
  lesson: |
    The position was committed before the work, so nobody hands order-1001 out again: the message is
    lost. A position is no mark on a message: it would cover everything before it, too.

rocketmq:
  lesson: |
    The offset was moved and read back from the broker before the work, so nobody hands order-1001 out
    again: the message is lost.

pulsar:
  lesson: |
    The acknowledgement was answered before the work, so the subscription does not hold order-1001 any
    more: the message is lost.
