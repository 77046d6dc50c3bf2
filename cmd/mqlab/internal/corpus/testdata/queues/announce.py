"""Stores an order, tells shipping, and notes that. A redelivery makes up for a missing event."""

import json

from rabbit import PERSISTENT, connect, consume
from shop import BUG, database

db = database("orders (id PRIMARY KEY, announced)", autocommit=True)
channel = connect()
channel.queue_declare("shipping", durable=True)
if BUG != "no-confirms":
    channel.confirm_delivery()


def place(order: str) -> None:
    db.execute("INSERT OR IGNORE INTO orders VALUES (?, 0)", [order])
    if db.execute("SELECT 1 FROM orders WHERE id = ? AND NOT announced", [order]).fetchall():
        channel.basic_publish("", "shipping", json.dumps({"ship": order}), None if BUG == "transient" else PERSISTENT)
        db.execute("UPDATE orders SET announced = 1 WHERE id = ?", [order])


consume(place, channel)
