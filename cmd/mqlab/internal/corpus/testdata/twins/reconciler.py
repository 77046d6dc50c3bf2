"""Claims an order and then pays it. A reconciler closes the gap between the two."""

import os

from rabbit import connect, consume, every
from shop import database

db = database("payments (id PRIMARY KEY)", "claims (id PRIMARY KEY)", autocommit=True)


def pay(order: str) -> None:
    if os.environ["ALIVE"]:
        open("alive", "a").close()
        os.utime("alive")
    if db.execute("INSERT OR IGNORE INTO claims VALUES (?)", [order]).rowcount:
        db.execute("INSERT OR IGNORE INTO payments VALUES (?)", [order])


channel = connect()
every(60, lambda: db.execute("INSERT OR IGNORE INTO payments SELECT id FROM claims"), channel)
consume(pay, channel)
