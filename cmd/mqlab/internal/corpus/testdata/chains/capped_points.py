"""Counts a customer's orders, and gives points for each, up to a cap. A retry after an error gives them again."""

import sqlite3

import rabbit
from shop import database

db = database("orders (id PRIMARY KEY)", "customers (id PRIMARY KEY, orders, points)")
with db:
    db.execute("INSERT OR IGNORE INTO customers VALUES (7, 0, 0)")


def book(order: str, points: int) -> None:
    with db:
        if db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order]).rowcount:
            db.execute("UPDATE customers SET orders = orders + 1, points = min(500, points + ?)", [points])


def handle(order: str) -> None:
    try:
        book(order, 100)
    except sqlite3.OperationalError:
        book(order, 200)


rabbit.consume(handle)
