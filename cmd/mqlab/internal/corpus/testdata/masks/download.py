"""Writes a report that only its owner can read, registers it, and then lets the web server read it."""

import os
import sqlite3
import tempfile

import rabbit

db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS reports (id text PRIMARY KEY)")
os.makedirs("public", exist_ok=True)


def handle(order: str) -> None:
    path = f"public/{order}.txt"
    if not db.execute("SELECT 1 FROM reports WHERE id = ?", (order,)).fetchone():
        with tempfile.NamedTemporaryFile("w", dir="public", delete=False) as draft:
            draft.write(f"Report on {order}\n")
        os.replace(draft.name, path)
        db.execute("INSERT OR IGNORE INTO reports VALUES (?)", (order,))
    elif os.environ["BUG"]:
        return
    os.chmod(path, 0o644)


rabbit.consume(handle)
