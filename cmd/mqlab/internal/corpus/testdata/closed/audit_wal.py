"""Stores an order in SQLite with a write-ahead log, and then notes it in an audit table."""

import os
import sqlite3

import rabbit
from shop import BUG, database


def connect() -> sqlite3.Connection:
    db = database("orders (id PRIMARY KEY)", "audit (id PRIMARY KEY)")
    db.execute(f"PRAGMA journal_mode = {os.environ.get('JOURNAL', 'WAL')}")
    return db


def store(db: sqlite3.Connection, order: str) -> None:
    with db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
    db.execute("INSERT OR IGNORE INTO audit VALUES (?)", [order])
    if not BUG:
        db.commit()


def store_and_close(order: str) -> None:
    db = connect()
    store(db, order)
    db.close()


if os.environ.get("CLOSE"):
    connect().close()
    rabbit.consume(store_and_close)
else:
    shared = connect()
    rabbit.consume(lambda order: store(shared, order))
