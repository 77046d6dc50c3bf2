"""Lists each order as in flight while it is stored. The entry is removed as best effort, and by each start."""

import os
import time

import psycopg

from rabbit import consume


def connect() -> psycopg.Connection:
    while True:
        try:
            return psycopg.connect(os.environ["PG"], autocommit=True)
        except psycopg.OperationalError:
            time.sleep(0.2)


def store(order: str) -> None:
    global janitor
    with connect() as db:
        db.execute("INSERT INTO inbox VALUES (%s) ON CONFLICT DO NOTHING", [order])
        db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order])
    try:
        janitor.execute("DELETE FROM inbox WHERE id = %s", [order])
    except psycopg.OperationalError:
        janitor = connect()


janitor = connect()
janitor.execute("DELETE FROM inbox")
consume(store)
