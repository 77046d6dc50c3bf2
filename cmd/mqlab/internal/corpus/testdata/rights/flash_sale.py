"""Sells a limited stock, and turns the later buyers away."""

from rabbit import consume
from shop import database

db = database("orders (id PRIMARY KEY, state)", "tickets (id)", "stock AS SELECT 150 AS available")


def work(order: str) -> None:
    with db:
        new = db.execute("INSERT OR IGNORE INTO orders VALUES (?, 'sold out')", [order]).rowcount
        if new and db.execute("UPDATE stock SET available = available - 1 WHERE available > 0").rowcount:
            db.execute("UPDATE orders SET state = 'won' WHERE id = ?", [order])
            db.execute("INSERT INTO tickets VALUES (?)", [order])


consume(work)
