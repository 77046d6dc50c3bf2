"""Keeps a catalogue from three queues, whose messages may come in any order. With BUG, a deletion leaves no trace."""

import json
import os
import sqlite3
from typing import Any

import pika

db = sqlite3.connect("shop.db", timeout=30)
db.execute("CREATE TABLE IF NOT EXISTS products (id TEXT PRIMARY KEY, price INTEGER, stage INTEGER)")
STAGES = ["created", "updated", "deleted"]
STORE = """INSERT INTO products VALUES (?, ?, ?)
ON CONFLICT DO UPDATE SET price = excluded.price, stage = excluded.stage WHERE stage < excluded.stage"""


def handle(channel: Any, method: Any, _: Any, body: bytes) -> None:
    try:
        product = json.loads(body)
    except ValueError:
        channel.basic_reject(method.delivery_tag, requeue=False)
        return
    stage = queues[method.consumer_tag]
    with db:
        if stage == "deleted" and os.environ["BUG"]:
            db.execute("DELETE FROM products WHERE id = :id", product)
        else:
            db.execute(STORE, [product["id"], product["price"], STAGES.index(stage)])
    channel.basic_ack(method.delivery_tag)


queues = {}
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
channel.exchange_declare("products", "topic", durable=True)
for name in STAGES:
    channel.queue_declare(name, durable=True)
    channel.queue_bind(name, "products", f"product.{name}")
    queues[channel.basic_consume(name, handle)] = name
channel.start_consuming()
