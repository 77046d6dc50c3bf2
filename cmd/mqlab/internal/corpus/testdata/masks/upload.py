"""Imports the file that a message names, and removes it."""

import os
import sqlite3
from pathlib import Path

import rabbit

db = sqlite3.connect("shop.db", isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS imports (id text PRIMARY KEY, content text)")


def handle(order: str) -> None:
    upload = Path(f"uploads/{order}.csv")
    if not db.execute("SELECT 1 FROM imports WHERE id = ?", (order,)).fetchone():
        db.execute("INSERT OR IGNORE INTO imports VALUES (?, ?)", (order, upload.read_text()))
    elif os.environ["BUG"]:
        return
    upload.unlink(missing_ok=True)


rabbit.consume(handle)
