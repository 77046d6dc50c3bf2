"""Follows the payment of an order through webhooks, and keeps a note of each change. A late failure is ignored."""

import json
import sqlite3
from contextlib import closing

import hook

MAY_FOLLOW = {"failed": ["new"], "paid": ["new", "failed"]}


def connect() -> sqlite3.Connection:
    return sqlite3.connect("shop.db", timeout=60)


def accept(body: str) -> None:
    event = json.loads(body)
    order, state = event["id"], event["state"]
    with closing(connect()) as db, db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?, 'new')", (order,))
        if db.execute("SELECT state FROM orders WHERE id = ?", (order,)).fetchone()[0] in MAY_FOLLOW[state]:
            db.execute("UPDATE orders SET state = ? WHERE id = ?", (state, order))
            db.execute("INSERT INTO notes VALUES (?, ?)", (order, f"The order is now {state}."))


with closing(connect()) as setup:
    setup.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY, state text)")
    setup.execute("CREATE TABLE IF NOT EXISTS notes (id text, note text)")
hook.serve(accept)
