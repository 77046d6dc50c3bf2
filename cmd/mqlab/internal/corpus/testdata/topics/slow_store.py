"""Stores each order in a thread, and goes on after five seconds at the latest."""

import os
from concurrent.futures import ThreadPoolExecutor, wait

from confluent_kafka import Consumer

from shop import finish

pool = ThreadPoolExecutor()
consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA"],
        "group.id": "shop",
        "auto.offset.reset": "earliest",
        "enable.auto.offset.store": False,
    }
)
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(0.2)
    if record is None or record.error():
        continue
    stored = pool.submit(finish, (record.value() or b"").decode())
    if wait([stored], timeout=5).done:
        stored.result()
    elif os.environ["BUG"] == "skips":
        continue
    consumer.store_offsets(record)
