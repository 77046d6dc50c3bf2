"""Stores an order, and then its code. If it finds the order without a code, it stores a stand-in."""

import secrets
import sqlite3
import string

import rabbit

db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS codes (id text PRIMARY KEY, code text)")


def handle(order: str) -> None:
    new = db.execute("INSERT OR IGNORE INTO orders VALUES (?)", (order,)).rowcount
    code = "".join(secrets.choice(string.ascii_uppercase) for _ in range(8)) if new else "NOTFOUND"
    db.execute("INSERT OR IGNORE INTO codes VALUES (?, ?)", (order, code))


rabbit.consume(handle)
