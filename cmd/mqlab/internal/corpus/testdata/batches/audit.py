"""Stores an order, and then notes it in an audit table."""

import os

import psycopg

import rabbit
from shop import BUG

db = psycopg.connect(os.environ["PG"])


def handle(order: str) -> None:
    db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order])
    db.commit()
    db.execute("INSERT INTO audit VALUES (%s) ON CONFLICT DO NOTHING", [order])
    if not BUG:
        db.commit()
        db.execute("DELETE FROM holds WHERE id = %s", [order])  # finds no row, and leaves a transaction open


rabbit.consume(handle)
