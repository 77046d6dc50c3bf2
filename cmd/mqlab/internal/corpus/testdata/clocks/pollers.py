"""Stores each order. A poller ships the stored orders, and does not lock them."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)


def poll() -> None:
    for row in db.execute("SELECT id FROM orders WHERE NOT shipped").fetchall():
        with db.transaction():
            db.execute("INSERT INTO shipments VALUES (%s)", row)
            db.execute("UPDATE orders SET shipped = true WHERE id = %s", row)


channel = rabbit.connect()
rabbit.every(2, poll, channel)
rabbit.consume(lambda order: db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order]), channel)
