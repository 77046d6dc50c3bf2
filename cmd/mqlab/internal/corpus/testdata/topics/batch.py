"""Handles records in batches. Bad data is logged, because a retry would not help."""

import json

from confluent_kafka import Consumer
from settings import CONSUMER

from shop import BUG, database

db = database("orders (id PRIMARY KEY)", autocommit=True)
consumer = Consumer(CONSUMER | {"auto.offset.reset": "latest" if BUG == "latest" else "earliest"})
consumer.subscribe(["orders"])
while True:
    batch = [record for record in consumer.consume(100, 0.2) if not record.error()]
    try:
        orders = [json.loads(record.value() or b"")["id"] for record in batch]
    except ValueError as error:
        print("skipping bad data:", error)
        orders = []
    for order in orders:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
        if BUG == "commits-each":
            consumer.commit(offsets=consumer.position(consumer.assignment()), asynchronous=False)
    if batch:
        consumer.commit(offsets=consumer.position(consumer.assignment()), asynchronous=False)
