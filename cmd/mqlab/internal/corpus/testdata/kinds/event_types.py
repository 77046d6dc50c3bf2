"""Keeps totals from three types of event in one queue. With BUG, only one type has a duplicate check."""

import json
import os
import sqlite3
from typing import Any

import pika

db = sqlite3.connect("shop.db", timeout=30)
db.executescript("""
CREATE TABLE IF NOT EXISTS seen (id TEXT PRIMARY KEY);
CREATE TABLE IF NOT EXISTS sales (id TEXT, cents INTEGER);
CREATE TABLE IF NOT EXISTS returns (id TEXT, cents INTEGER);
CREATE TABLE IF NOT EXISTS complaints (customer TEXT PRIMARY KEY, n INTEGER);
""")


def is_new(event: dict[str, Any]) -> bool:
    return bool(db.execute("INSERT OR IGNORE INTO seen VALUES (:id)", event).rowcount)


def sold(event: dict[str, Any]) -> None:
    with db:
        if is_new(event):
            db.execute("INSERT INTO sales VALUES (:id, :cents)", event)


def returned(event: dict[str, Any]) -> None:
    with db:
        if os.environ["BUG"] or is_new(event):
            db.execute("INSERT INTO returns VALUES (:id, :cents)", event)


def complained(event: dict[str, Any]) -> None:
    with db:
        if os.environ["BUG"] or is_new(event):
            db.execute("INSERT INTO complaints VALUES (:customer, 1) ON CONFLICT DO UPDATE SET n = n + 1", event)


channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
channel.queue_declare("events", durable=True)
for method, _, body in channel.consume("events"):
    assert method and method.delivery_tag and body is not None
    try:
        event = json.loads(body)
    except ValueError:
        channel.basic_reject(method.delivery_tag, requeue=False)
        continue
    {"sold": sold, "returned": returned, "complained": complained}[event["type"]](event)
    channel.basic_ack(method.delivery_tag)
