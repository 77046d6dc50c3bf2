"""Stores orders in batches, and then counts those of the account anew. A batch that has failed is tried again."""

import os
import time
from typing import Any

import psycopg

import rabbit

batch: list[tuple[Any, str]] = []


def store(orders: list[str], redelivered: bool) -> None:
    with psycopg.connect(os.environ["PG"], autocommit=True) as db:
        new = db.execute("INSERT INTO orders SELECT unnest(%s::text[]) ON CONFLICT DO NOTHING", (orders,)).rowcount
        if new or redelivered or not os.environ["BUG"]:
            db.execute("""INSERT INTO accounts SELECT 'ada', count(*) FROM orders
                ON CONFLICT (id) DO UPDATE SET orders = greatest(accounts.orders, excluded.orders)""")


def collect(channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    if body.endswith(b"}"):
        batch.append((method, body.decode()))
    else:
        channel.basic_reject(method.delivery_tag, requeue=False)


channel = rabbit.connect()
channel.queue_declare("orders", durable=True)
channel.basic_consume("orders", collect)
while True:
    channel.connection.sleep(0.2)
    if not batch:
        continue
    try:
        store([order for _, order in batch], any(method.redelivered for method, _ in batch))
    except psycopg.OperationalError:
        time.sleep(1)
        continue
    channel.basic_ack(batch[-1][0].delivery_tag, multiple=True)
    batch.clear()
