"""Stores each order and ships it. Twice a minute, a sweeper ships the orders that a crash has left behind."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)
GUARD = "" if os.environ["BUG"] == "unguarded" else " AND NOT shipped"


def ship(order: str) -> None:
    with db.transaction():
        if db.execute("UPDATE orders SET shipped = true WHERE id = %s" + GUARD, [order]).rowcount:
            db.execute("INSERT INTO shipments VALUES (%s)", [order])


def handle(order: str) -> None:
    if db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order]).rowcount:
        ship(order)


def sweep() -> None:
    for (order,) in db.execute("SELECT id FROM orders WHERE NOT shipped").fetchall():
        ship(order)


channel = rabbit.connect()
rabbit.every(30, sweep, channel)
rabbit.consume(handle, channel)
