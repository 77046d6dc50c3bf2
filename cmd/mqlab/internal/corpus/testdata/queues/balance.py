"""Keeps totals instead of rows, and has no duplicate check."""

from rabbit import consume
from shop import database

db = database("accounts (id PRIMARY KEY, balance)")


def add(order: str) -> None:
    with db:
        db.execute("INSERT INTO accounts VALUES (?, 100) ON CONFLICT DO UPDATE SET balance = balance + 100", [order])


consume(add)
