"""Stores a voucher, and then gives it its random code."""

import os
import sqlite3
import uuid

import rabbit

db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS vouchers (id text PRIMARY KEY, code text)")
UNSET = str(uuid.UUID(int=0))


def handle(order: str) -> None:
    new = db.execute("INSERT OR IGNORE INTO vouchers VALUES (?, ?)", (order, UNSET)).rowcount
    if new or not os.environ["BUG"]:
        db.execute("UPDATE vouchers SET code = ? WHERE id = ? AND code = ?", (str(uuid.uuid4()), order, UNSET))


rabbit.consume(handle)
