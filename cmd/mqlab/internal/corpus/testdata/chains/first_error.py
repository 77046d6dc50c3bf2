"""Takes the first error of its database for a fluke, and retries only after further ones."""

import sqlite3

import rabbit
from shop import database

db = database("payments (id PRIMARY KEY)")
errors = 0


def handle(order: str) -> None:
    global errors
    try:
        with db:
            db.execute("INSERT OR IGNORE INTO payments VALUES (?)", [order])
    except sqlite3.OperationalError:
        errors += 1
        if errors > 1:
            handle(order)


rabbit.consume(handle)
