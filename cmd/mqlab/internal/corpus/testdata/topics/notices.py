"""Stores an order, and tells the buyer and the seller. The two events differ only in their keys."""

import uuid

from confluent_kafka import Consumer, Producer
from settings import CONSUMER, PRODUCER

from shop import BUG, database


def notify(party: str, order: str, offset: int | None) -> None:
    errors: list[object] = []
    producer.produce(
        "notices",
        key=party,
        value=f"accepted {order.removeprefix('order-')}",
        headers={"type": "accepted", "trace": uuid.uuid4().hex, "source-offset": str(offset)},
        on_delivery=lambda error, _: errors.append(error),
    )
    producer.flush()
    if errors != [None]:
        raise RuntimeError(errors)


db = database("orders (id PRIMARY KEY)", autocommit=True)
producer, consumer = Producer(PRODUCER), Consumer(CONSUMER)
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(0.2)
    if record is None or record.error():
        continue
    order = (record.value() or b"").decode()
    new = db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order]).rowcount
    notify("buyer", order, record.offset())
    if new or BUG != "only-if-new":
        notify("seller", order, record.offset())
    consumer.commit(message=record, asynchronous=False)
