"""An order takes stock, and its delayed timeout gives the stock back."""

import json
from typing import Any

from rabbit import PERSISTENT, connect, consume
from shop import BUG, database

db = database("orders (id PRIMARY KEY, state)", "stock AS SELECT 1000 AS available")
channel = connect()
channel.confirm_delivery()
channel.queue_declare("timeouts", durable=True)
delay = {"x-message-ttl": 50, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "timeouts"}
channel.queue_declare("delay", durable=True, arguments=delay)


def reserve(order: str) -> None:
    with db:
        if db.execute("INSERT OR IGNORE INTO orders VALUES (?, 'open')", [order]).rowcount:
            db.execute("UPDATE stock SET available = available - 3")
    channel.basic_publish("", "delay", json.dumps({"expire": order}), PERSISTENT)


def expire(_channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    with db:
        closed = db.execute(
            "UPDATE orders SET state = 'closed' WHERE id = :expire AND state = 'open'", json.loads(body)
        )
        if closed.rowcount or BUG:
            db.execute("UPDATE stock SET available = available + 3")
    channel.basic_ack(method.delivery_tag)


channel.basic_consume("timeouts", expire)
consume(reserve, channel)
