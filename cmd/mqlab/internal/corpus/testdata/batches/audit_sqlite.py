"""Stores an order in SQLite, and then notes it in an audit table."""

import rabbit
from shop import BUG, database

db = database("orders (id PRIMARY KEY)", "audit (id PRIMARY KEY)")


def handle(order: str) -> None:
    with db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
    db.execute("INSERT OR IGNORE INTO audit VALUES (?)", [order])
    if not BUG:
        db.commit()


rabbit.consume(handle)
