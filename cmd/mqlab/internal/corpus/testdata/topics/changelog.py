"""Keeps its state in a local store and in a changelog, which each start reads without a group, like Kafka Streams."""

import os

from confluent_kafka import Consumer, Producer, TopicPartition
from settings import CONSUMER, PRODUCER

from shop import database

READER = CONSUMER | {"fetch.wait.max.ms": 50}
db = database("orders (id PRIMARY KEY)", "checkpoints (next)")


def restore(reader: Consumer) -> None:
    position = db.execute("SELECT coalesce(max(next), 0) FROM checkpoints").fetchone()[0]
    _, end = reader.get_watermark_offsets(TopicPartition("changelog", 0))
    reader.assign([TopicPartition("changelog", 0, position)])
    rows = []
    while position < end:
        if (record := reader.poll(1)) is not None and not record.error():
            rows.append([record.key()])
            position = (record.offset() or 0) + 1
    reader.unassign()
    with db:
        db.executemany("INSERT OR IGNORE INTO orders VALUES (?)", rows)
        db.execute("INSERT INTO checkpoints VALUES (?)", [position])


def exit_on_failure(error: object, _record: object) -> None:
    if error:
        os._exit(1)


restorer = Consumer(READER | {"group.id": "unused"})
restore(restorer)
consumer, producer = Consumer(READER), Producer(PRODUCER)
consumer.subscribe(["orders"])
while True:
    if (record := consumer.poll(0.1)) is None or record.error():
        continue
    producer.produce("changelog", b"paid", record.value(), partition=0, on_delivery=exit_on_failure)
    producer.flush()
    with db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [record.value()])
    consumer.commit(message=record, asynchronous=False)
