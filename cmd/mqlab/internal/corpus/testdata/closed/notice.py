"""Finishes an order, and commits its offset once the producer reports that the notice is sent."""

import os

from confluent_kafka import Consumer, KafkaError, Producer

from shop import BUG, finish


def sent(error: KafkaError | None, _message: object) -> None:
    if error:
        os._exit(1)


broker = os.environ["KAFKA"]
producer = Producer({"bootstrap.servers": broker, "acks": "0" if BUG else "all"})
consumer = Consumer(
    {"bootstrap.servers": broker, "group.id": "shop", "enable.auto.commit": False, "auto.offset.reset": "earliest"}
)
consumer.subscribe(["orders"])
while True:
    if (message := consumer.poll(1)) and (order := message.value()):
        finish(order.decode())
        producer.produce("notices", b"finished " + order, on_delivery=sent)
        producer.flush()
        consumer.commit(message=message, asynchronous=False)
