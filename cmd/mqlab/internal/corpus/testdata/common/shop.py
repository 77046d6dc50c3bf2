"""What the small programs share. BUG selects the seeded bug of a program that also has a right form."""

import os
import sqlite3

BUG = os.environ.get("BUG", "")


def database(*tables: str, autocommit: bool = False) -> sqlite3.Connection:
    """Opens shop.db, and creates the tables that it lacks."""
    db = sqlite3.connect("shop.db", timeout=30, isolation_level=None if autocommit else "DEFERRED")
    for table in tables:
        db.execute(f"CREATE TABLE IF NOT EXISTS {table}")
    return db


def finish(order: str) -> None:
    """Does idempotent work: it creates a file for the order."""
    open(f"done/{order}", "w").close()
