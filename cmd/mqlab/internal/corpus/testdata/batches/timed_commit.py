"""Collects orders in one transaction. A timer commits it, and then acknowledges them."""

import json
import os
from typing import Any

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"])
channel = rabbit.connect()
tags: list[int] = []


def handle(_channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    try:
        order = json.loads(body)["id"]
    except ValueError:
        channel.basic_reject(method.delivery_tag, requeue=False)
    else:
        db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order])
        tags.append(method.delivery_tag)


def flush() -> None:
    if tags:
        db.commit()
        channel.basic_ack(tags[-1], multiple=True)
        tags.clear()


rabbit.every(2, flush, channel)
channel.queue_declare("orders", durable=True)
channel.basic_consume("orders", handle)
channel.start_consuming()
