"""Stores each order with its event. A relay publishes the events, and counts its failed attempts."""

import threading
import time
from contextlib import closing

import hook
import rabbit
from shop import BUG, database

TABLE = "outbox (id PRIMARY KEY, sent DEFAULT 0, failures DEFAULT 0)"


def accept(order: str) -> None:
    with closing(database(TABLE)) as db, db:
        db.execute("INSERT OR IGNORE INTO outbox (id) VALUES (?)", [order])


def publish(order: str) -> None:
    channel = rabbit.connect()
    with channel.connection:
        channel.confirm_delivery()
        channel.basic_publish("", "events", order, rabbit.PERSISTENT)


db = database(TABLE, autocommit=True)
threading.Thread(target=hook.serve, args=[accept], daemon=True).start()
while True:
    for order, failures in db.execute("SELECT id, failures FROM outbox WHERE NOT sent").fetchall():
        if BUG == "gives-up" and failures >= 120:
            continue
        try:
            publish(order)
        except Exception as error:
            print("not published:", repr(error))
            db.execute("UPDATE outbox SET failures = failures + 1 WHERE id = ?", [order])
        else:
            db.execute("UPDATE outbox SET sent = 1 WHERE id = ?", [order])
    time.sleep(1)
