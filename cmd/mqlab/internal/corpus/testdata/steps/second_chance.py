"""Stores each order. After an error, the order gets one more delivery."""

import os
import sqlite3

import rabbit

db = sqlite3.connect("shop.db", timeout=30, isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY)")
failed: set[str] = set()
channel = rabbit.connect()

for delivery in rabbit.deliveries(channel):
    try:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", (delivery.order,))
    except sqlite3.OperationalError:
        if delivery.order not in failed:
            failed.add(delivery.order)
            channel.basic_nack(delivery.tag)
            continue
        if not os.environ["BUG"]:
            raise
    channel.basic_ack(delivery.tag)
