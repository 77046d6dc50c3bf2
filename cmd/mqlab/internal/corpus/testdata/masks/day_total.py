"""Stores an order, and computes the sales anew. The next order would repair a sum that an error has left stale."""

import os
import sqlite3
import sys
import time

from confluent_kafka import Consumer

import rabbit
from shop import BUG, database

db = database("orders (id PRIMARY KEY, amount)", "sales (day PRIMARY KEY, amount)", autocommit=True)


def handle(order: str) -> None:
    db.execute("INSERT OR IGNORE INTO orders VALUES (?, 40)", [order])
    try:
        db.execute("REPLACE INTO sales SELECT 'today', sum(amount) FROM orders")
    except sqlite3.OperationalError:
        time.sleep(0.3)  # the next order arrives meanwhile
        if not BUG:
            raise


if sys.argv[1:] != ["kafka"]:
    rabbit.consume(handle)
settings = {"group.id": "shop", "auto.offset.reset": "earliest", "enable.auto.offset.store": False}
consumer = Consumer({"bootstrap.servers": os.environ["KAFKA"], **settings})
consumer.subscribe(["orders"])
while True:
    record = consumer.poll(0.2)
    if record is not None and not record.error():
        handle((record.value() or b"").decode())
        consumer.store_offsets(record)  # a timer commits them
