"""Stores each order. A periodic job copies all balances for a report."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)


def copy() -> None:
    with db.transaction():
        rows = db.execute("SELECT id, balance FROM orders ORDER BY id").fetchall()
        db.execute(
            "INSERT INTO copies SELECT * FROM unnest(%s::text[], %s::int[])"
            " ON CONFLICT (id) DO UPDATE SET balance = excluded.balance",
            [[row[0] for row in rows], [row[1] for row in rows]],
        )


channel = rabbit.connect()
rabbit.every(2, copy, channel)
rabbit.consume(lambda order: db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order]), channel)
