"""Stores a deadline for each order, an hour from now."""

import sqlite3
import time

import rabbit
from shop import BUG, database

db = database("deadlines (id PRIMARY KEY, due)")


def store(order: str, minutes: int) -> None:
    due = int(time.time()) + 60 * minutes
    with db:
        db.execute("INSERT OR IGNORE INTO deadlines VALUES (?, ?)", [order, due])


def handle(order: str) -> None:
    try:
        store(order, 60)
    except sqlite3.OperationalError:
        store(order, 30 if BUG else 60)


rabbit.consume(handle)
