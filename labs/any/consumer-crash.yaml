summary: a consumer dies after its business commit and before its ack
lesson: |
  The broker never saw the ack, so it delivers order-1001 again. The dedupe row committed with the
  business row turns that redelivery into one duplicate_skipped line instead of a second order.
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
    The group's position was never committed, so Kafka hands order-1001 out again, and says nothing about
    having done so before: it knows positions only. The dedupe row committed with the business row turns
    it into one duplicate_skipped line instead of a second order. The consumer comes back under its old
    group.instance.id, so the group does not wait for the session of the dead one.

rocketmq:
  lesson: |
    The group's offset on the broker was never moved, so it hands order-1001 out again, with a
    reconsumeTimes of 0: RocketMQ counts retries, not crashes. The dedupe row committed with the business
    row turns that redelivery into one duplicate_skipped line instead of a second order.

pulsar:
  lesson: |
    The subscription's cursor still holds order-1001, so the broker delivers it again, with a
    redeliveryCount of 0: Pulsar counts negative acknowledgements, not crashes. The dedupe row committed
    with the business row turns that redelivery into one duplicate_skipped line instead of a second order.
