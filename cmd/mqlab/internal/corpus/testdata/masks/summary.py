"""Stores an order, and computes the day's summary anew."""

import os
import sqlite3

import rabbit

db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, amount int)")
db.execute("CREATE TABLE IF NOT EXISTS summary (name text PRIMARY KEY, amount int)")


def handle(order: str) -> None:
    new = db.execute("INSERT OR IGNORE INTO orders VALUES (?, 40)", (order,)).rowcount
    if new or not os.environ["BUG"]:
        db.execute("REPLACE INTO summary SELECT 'sales', sum(amount) FROM orders")


def summarize() -> None:
    db.execute("REPLACE INTO summary SELECT 'sales', sum(amount) FROM orders HAVING count(*) > 0")


channel = rabbit.connect()
if os.environ["BUG"] == "repaired-by-a-timer":
    rabbit.every(120, summarize, channel)
rabbit.consume(handle, channel)
