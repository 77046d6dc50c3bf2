"""Stores each new order together with a note in an inbox. A thread adds those notes to a total."""

import os
import threading
import time

import psycopg

from rabbit import consume
from shop import BUG


def store(order: str) -> None:
    while True:
        try:
            with psycopg.connect(os.environ["PG"]) as db:
                if db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order]).rowcount:
                    db.execute("INSERT INTO inbox VALUES (%s)", [order])
            return
        except psycopg.OperationalError:
            time.sleep(0.2)


def count() -> None:
    failures = 0
    while failures < 10 or BUG != "loop-ends":
        try:
            with psycopg.connect(os.environ["PG"], autocommit=True) as db:
                while True:
                    with db.transaction():
                        if notes := db.execute("DELETE FROM inbox").rowcount:
                            db.execute("UPDATE tally SET orders = orders + %s", [notes])
                    failures = 0
                    time.sleep(0.2)
        except psycopg.OperationalError:
            failures += 1
            time.sleep(0.2)


threading.Thread(target=count, daemon=True).start()
consume(store)
