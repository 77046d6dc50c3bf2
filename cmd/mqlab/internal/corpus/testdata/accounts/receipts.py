"""Books a payment in PostgreSQL, and writes its receipt to a file."""

import os

import psycopg

from rabbit import consume
from shop import BUG, finish

db = psycopg.connect(os.environ["PG"], autocommit=True)


def book(order: str) -> None:
    if BUG == "receipt-first":
        if os.path.exists(f"done/{order}"):
            return
        finish(order)
    db.execute("INSERT INTO bookings VALUES (%s)", [order])
    finish(order)


consume(book)
