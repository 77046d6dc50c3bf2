"""One listener passes each order on to a second, whose group starts at the latest offset."""

import os
import threading
from collections.abc import Callable

from confluent_kafka import Consumer, Producer

from shop import finish

BROKER = {"bootstrap.servers": os.environ["KAFKA"]}
producer = Producer(BROKER)


def listen(topic: str, group: str, start: str, handle: Callable[[str], None]) -> None:
    consumer = Consumer({**BROKER, "group.id": group, "auto.offset.reset": start, "enable.auto.commit": False})
    consumer.subscribe([topic])
    while True:
        record = consumer.poll(0.2)
        if record is None or record.error():
            continue
        handle((record.value() or b"").decode())
        consumer.commit(message=record, asynchronous=False)


def pass_on(order: str) -> None:
    errors: list[object] = []
    partition = int(order[-1]) % 2
    producer.produce("invoices", order, partition=partition, on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors != [None]:
        raise RuntimeError(errors)


threading.excepthook = lambda _: os._exit(1)
threading.Thread(target=listen, args=["invoices", "billing", "latest", finish], daemon=True).start()
listen("orders", "shop", "earliest", pass_on)
