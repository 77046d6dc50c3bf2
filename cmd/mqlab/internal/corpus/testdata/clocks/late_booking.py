"""After a redelivery, a timer in memory books the payment again."""

import contextlib
import json
import os
import sqlite3
import threading
import time

from rabbit import connect

BOOK = "INSERT INTO payments SELECT :id WHERE :again OR NOT EXISTS (SELECT 1 FROM payments WHERE id = :id)"


def book(order: str, again: bool) -> None:
    with contextlib.closing(sqlite3.connect("shop.db")) as db, db:
        db.execute("CREATE TABLE IF NOT EXISTS payments (id)")
        db.execute(BOOK, {"id": order, "again": again})


def book_later(order: str) -> None:
    if os.environ["BUG"] == "ticks":  # a long skip ends only one of these sleeps
        for _ in range(100):
            time.sleep(1)
    else:
        time.sleep(300)
    book(order, again=True)


channel = connect()
channel.queue_declare("orders", durable=True)
channel.basic_qos(prefetch_count=1)
for delivery, _, body in channel.consume("orders"):
    try:
        order = json.loads(body)["id"]
    except ValueError:
        channel.basic_reject(delivery.delivery_tag, requeue=False)
        continue
    book(order, again=False)
    if delivery.redelivered:
        threading.Thread(target=book_later, args=[order], daemon=True).start()
    channel.basic_ack(delivery.delivery_tag)
