"""Payments and refunds come on two queues. A refund without its payment is dropped."""

import json
import os
from typing import Any

import psycopg

from rabbit import connect, consume, every

db = psycopg.connect(os.environ["PG"], autocommit=True)
channel = connect()


def refund(_channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    db.execute("UPDATE payments SET state = 'refunded' WHERE id = %(refund)s", json.loads(body))
    channel.basic_ack(method.delivery_tag)


def report() -> None:
    db.execute("INSERT INTO reports SELECT 1, count(*) FROM payments ON CONFLICT (id) DO UPDATE SET n = excluded.n")


every(300, report, channel)
channel.queue_declare("refunds", durable=True)
channel.basic_consume("refunds", refund)
consume(lambda order: db.execute("INSERT INTO payments VALUES (%s, 'paid') ON CONFLICT DO NOTHING", [order]), channel)
