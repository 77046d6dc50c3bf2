"""Keeps the state of each order. A message that fails or comes too early takes a turn through a retry queue."""

import asyncio
import json
import os
import sqlite3
from typing import Any

import aio_pika

from shop import BUG, database

db = database("orders (id PRIMARY KEY, state)", autocommit=True)


def apply(kind: str, order: str) -> bool:
    if kind == "paid":
        db.execute("INSERT OR IGNORE INTO orders VALUES (?, 'paid')", [order])
        return True
    known = db.execute("UPDATE orders SET state = 'refunded' WHERE id = ?", [order]).rowcount > 0
    return known or BUG == "ignores-unknown"


async def handle(message: aio_pika.abc.AbstractIncomingMessage) -> None:
    try:
        event = json.loads(message.body)
        done = apply(event["type"], event["order"])
    except ValueError:
        done = True
    except sqlite3.Error:
        done = False
    await (message.ack() if done else message.reject())


async def main() -> None:
    connection = await aio_pika.connect(os.environ["AMQP"])
    connection.close_callbacks.add(lambda *_: os._exit(1))
    channel = await connection.channel()
    await channel.set_qos(prefetch_count=1)
    for name in "payments", "refunds":
        await channel.declare_queue(f"{name}.retry", durable=True, arguments=leads_to(name) | {"x-message-ttl": 500})
        queue = await channel.declare_queue(name, durable=True, arguments=leads_to(f"{name}.retry"))
        await queue.consume(handle)
    await asyncio.Future()


def leads_to(queue: str) -> dict[str, Any]:
    return {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue}


asyncio.run(main())
