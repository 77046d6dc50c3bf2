"""Stores each order as paid. After an error, it records the order as cancelled, and fails the request."""

import sqlite3
from contextlib import closing

import hook
from shop import database

TABLE = "orders (id PRIMARY KEY, state)"


def store(order: str, state: str) -> None:
    with closing(database(TABLE)) as db, db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?, ?)", [order, state])


def accept(order: str) -> None:
    try:
        store(order, "paid")
    except sqlite3.Error:
        store(order, "cancelled")
        raise


database(TABLE).close()
hook.serve(accept)
