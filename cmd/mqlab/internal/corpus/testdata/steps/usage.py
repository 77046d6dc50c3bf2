"""Stores each call, and writes the record from which the monthly invoice is made."""

import os
import sqlite3

import rabbit

os.makedirs("billing", exist_ok=True)
db = sqlite3.connect("calls.db", timeout=30, isolation_level=None)
db.execute("CREATE TABLE IF NOT EXISTS calls (id PRIMARY KEY)")


def handle(call: str) -> None:
    new = db.execute("INSERT OR IGNORE INTO calls VALUES (?)", (call,)).rowcount
    if not os.environ["BUG"]:
        with open(f"billing/{call}.log", "w") as usage:
            usage.write("ada,95\n")
    elif new:
        with open("billing/usage.log", "a") as usage:
            usage.write("ada,95\n")


rabbit.consume(handle)
