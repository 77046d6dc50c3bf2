"""Keeps a catalogue from three queues. With BUG, a deletion has two commits."""

import json
import os
import sqlite3
from typing import Any

import pika

db = sqlite3.connect("shop.db", timeout=30)
db.executescript("""
CREATE TABLE IF NOT EXISTS products (id TEXT PRIMARY KEY, price INTEGER);
CREATE TABLE IF NOT EXISTS search (id TEXT PRIMARY KEY);
""")


def created(product: dict[str, Any]) -> None:
    db.execute("INSERT OR IGNORE INTO products VALUES (:id, :price)", product)
    db.execute("INSERT OR IGNORE INTO search VALUES (:id)", product)


def updated(product: dict[str, Any]) -> None:
    db.execute("UPDATE products SET price = :price WHERE id = :id", product)


def deleted(product: dict[str, Any]) -> None:
    if db.execute("DELETE FROM products WHERE id = :id", product).rowcount:
        if os.environ["BUG"]:
            db.commit()
        db.execute("DELETE FROM search WHERE id = :id", product)


def handle(channel: Any, method: Any, _: Any, body: bytes) -> None:
    try:
        product = json.loads(body)
    except ValueError:
        channel.basic_reject(method.delivery_tag, requeue=False)
        return
    with db:
        handlers[queues[method.consumer_tag]](product)
    channel.basic_ack(method.delivery_tag)


handlers, queues = {"created": created, "updated": updated, "deleted": deleted}, {}
channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
channel.exchange_declare("products", "topic", durable=True)
for name in handlers:
    channel.queue_declare(name, durable=True)
    channel.queue_bind(name, "products", f"product.{name}")
    queues[channel.basic_consume(name, handle)] = name
channel.start_consuming()
