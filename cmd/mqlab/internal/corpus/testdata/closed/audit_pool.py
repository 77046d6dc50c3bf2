"""Stores an order, and then notes it through a stored function."""

import os

import psycopg

import rabbit
from shop import BUG

db = psycopg.connect(os.environ["PG"])


def handle(order: str) -> None:
    db.execute("INSERT INTO stored VALUES (%s) ON CONFLICT DO NOTHING", [order])
    db.commit()
    db.execute("SELECT note(%s)", [order])
    if not BUG:
        db.commit()
    db.rollback()  # as a pool does with a connection that comes back


rabbit.consume(handle)
