"""Stores an order, and notes it as the latest. A stale note looks as if two orders had come in the other order."""

import rabbit
from shop import BUG, database

db = database("orders (id PRIMARY KEY)", "latest (shop PRIMARY KEY, id)", autocommit=bool(BUG))


def handle(order: str) -> None:
    if db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order]).rowcount:
        db.execute("REPLACE INTO latest VALUES ('main', ?)", [order])
    db.commit()


rabbit.consume(handle)
