"""Stores an order, and its shop if that is new."""

import os
import sqlite3

import rabbit

db = sqlite3.connect("shop.db", timeout=60, isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS shops (name PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY)")


def handle(order: str) -> None:
    if not db.execute("SELECT 1 FROM shops WHERE name = 'north'").fetchall():
        try:
            db.execute("INSERT OR IGNORE INTO shops VALUES ('north')")
        except sqlite3.Error:
            if not os.environ["BUG"]:
                raise
            return
    db.execute("INSERT OR IGNORE INTO orders VALUES (?)", (order,))


rabbit.consume(handle)
