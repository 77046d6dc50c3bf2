"""Leases an order for two seconds. The message of a leased order comes back through a delay queue."""

import json
import time

from rabbit import PERSISTENT, connect, consume
from shop import database

TAKE_LEASE = "INSERT INTO leases VALUES (?1, ?2 + 2) ON CONFLICT DO UPDATE SET until = excluded.until WHERE until < ?2"
db = database("leases (id PRIMARY KEY, until)", "orders (id PRIMARY KEY)", autocommit=True)
channel = connect()
channel.confirm_delivery()
channel.queue_declare(
    "delay",
    durable=True,
    arguments={"x-message-ttl": 1500, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"},
)


def place(order: str) -> None:
    if db.execute("SELECT 1 FROM orders WHERE id = ?", [order]).fetchall():
        return
    if db.execute(TAKE_LEASE, [order, time.time()]).rowcount:
        db.execute("INSERT INTO orders VALUES (?)", [order])
    else:
        channel.basic_publish("", "delay", json.dumps({"id": order}), PERSISTENT)


consume(place, channel)
