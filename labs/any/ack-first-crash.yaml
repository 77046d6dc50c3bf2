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
    The ack told the broker to forget order-1001, and the row was never written. The message is
    lost, and no redelivery can repair that. RabbitMQ marks order-1002 as redelivered: it pushed
    that message to the dying process as soon as the ack arrived, although no handler saw it.

kafka:
  lesson: |
    The offset was committed before the work, so Kafka does not deliver order-1001 again. The
    message is lost. An offset is not a mark on a single message: it also covers all earlier
    messages of the partition.

rocketmq:
  lesson: |
    The broker had stored the new offset before the work began, so it does not deliver order-1001
    again. The message is lost.

pulsar:
  lesson: |
    The broker had confirmed the ack before the work began, so the subscription no longer holds
    order-1001. The message is lost.
