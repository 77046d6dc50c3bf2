"""Stores its position with the work, so a crash repeats nothing. Polled records wait in a buffer."""

import collections
import time

from confluent_kafka import Consumer, KafkaException, Message, TopicPartition
from settings import CONSUMER

from shop import BUG, database

ADVANCE = "INSERT INTO positions VALUES (?1, ?2 + 1) ON CONFLICT DO UPDATE SET next = ?2 + 1 WHERE next <= ?2"
db = database("orders (id)", "positions (part PRIMARY KEY, next)")
waiting = collections.deque[Message]()


def assigned(consumer: Consumer, partitions: list[TopicPartition]) -> None:
    if BUG != "keeps-buffer":
        waiting.clear()
    stored = dict(db.execute("SELECT part, next FROM positions"))
    for p in partitions:
        p.offset = stored.get(p.partition, p.offset)
    consumer.assign(partitions)


consumer = Consumer(CONSUMER)
consumer.subscribe(["orders"], on_assign=assigned)
while True:
    polled = consumer.consume(100, 0.01 if waiting else 0.1)
    waiting.extend(record for record in polled if not record.error())
    if not waiting:
        continue
    record = waiting.popleft()
    time.sleep(0.05)  # the work
    with db:
        is_new = db.execute(ADVANCE, [record.partition(), record.offset()]).rowcount
        if is_new or BUG == "keeps-buffer":
            db.execute("INSERT INTO orders VALUES (?)", [record.value()])
    try:
        consumer.commit(message=record, asynchronous=False)  # for the lag graphs
    except KafkaException as error:
        print("commit:", error)
