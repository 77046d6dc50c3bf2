"""Stores a payment, and counts the sold units."""

from rabbit import consume
from shop import database

db = database("payments (id PRIMARY KEY)", "stock AS SELECT 0 AS sold")


def pay(order: str) -> None:
    with db:
        db.execute("INSERT OR IGNORE INTO payments VALUES (?)", [order])
        db.execute("UPDATE stock SET sold = sold + 1")


consume(pay)
