"""Two listeners read the same topic, each in its own group."""

import os
import threading

from confluent_kafka import Consumer

from shop import finish


def listen(group: str, prefix: str) -> None:
    consumer = Consumer(
        {
            "bootstrap.servers": os.environ["KAFKA"],
            "group.id": group,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
        }
    )
    consumer.subscribe(["orders"])
    while True:
        record = consumer.poll(0.2)
        if record is None or record.error():
            continue
        if (text := (record.value() or b"").decode()).startswith(prefix):
            finish(text)
        consumer.commit(message=record, asynchronous=False)


threading.excepthook = lambda _: os._exit(1)
threading.Thread(target=listen, args=["refunds", "refund"], daemon=True).start()
listen("shop", "order")
