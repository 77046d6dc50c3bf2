"""Notes an intent around each payment. Every PERIOD seconds, a sweeper pays the old intents."""

import os
import time

from rabbit import connect, consume, every
from shop import database

db = database("payments (id)", "intents (id PRIMARY KEY, at)", autocommit=True)


def pay(order: str) -> None:
    if db.execute("SELECT 1 FROM payments WHERE id = ?", [order]).fetchall():
        return
    db.execute("INSERT OR IGNORE INTO intents VALUES (?, ?)", [order, time.time()])
    db.execute("INSERT INTO payments SELECT ?1 WHERE NOT EXISTS (SELECT 1 FROM payments WHERE id = ?1)", [order])
    db.execute("DELETE FROM intents WHERE id = ?", [order])


def sweep() -> None:
    for (order,) in db.execute("SELECT id FROM intents WHERE at < ?", [time.time() - 60]).fetchall():
        db.execute("INSERT INTO payments VALUES (?)", [order])
        db.execute("DELETE FROM intents WHERE id = ?", [order])


channel = connect()
every(float(os.environ["PERIOD"]), sweep, channel)
consume(pay, channel)
