"""Computes for a while for each order. After forty orders, it moves them to an archive in two transactions."""

import itertools
import time

from rabbit import consume
from shop import database

db = database("orders (id PRIMARY KEY)", "archive (id PRIMARY KEY)")


def work(order: str) -> None:
    end = time.process_time() + 0.2
    while time.process_time() < end:
        pass
    with db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
    if next(handled) % 40 == 0:
        with db:
            rows = db.execute("DELETE FROM orders RETURNING id").fetchall()
        with db:
            db.executemany("INSERT OR IGNORE INTO archive VALUES (?)", rows)


handled = itertools.count(1)
consume(work)
