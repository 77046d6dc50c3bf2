"""Accepts an order after a second in which the buyer may cancel: the program defers a message to itself."""

import contextlib
import json
import os
import threading
import time

import psycopg2

from rabbit import PERSISTENT, connect, deliveries
from shop import BUG

TAKE_DUE = """DELETE FROM deferred
WHERE id = (SELECT id FROM deferred WHERE due < now() LIMIT 1 FOR UPDATE SKIP LOCKED) RETURNING body"""


def dispatch() -> None:
    out = connect()
    with out.connection, contextlib.closing(psycopg2.connect(os.environ["PG"])) as db:
        out.confirm_delivery()
        sql = db.cursor()
        while True:
            sql.execute(TAKE_DUE)
            row = sql.fetchone()
            if BUG == "removed-then-sent":
                db.commit()
            if row:
                out.basic_publish("", "orders", row[0], PERSISTENT)
            db.commit()
            if not row:
                out.connection.sleep(1)


def keep_dispatching() -> None:
    while True:
        try:
            dispatch()
        except Exception as error:
            print("dispatcher:", repr(error))
            time.sleep(1)


db = psycopg2.connect(os.environ["PG"])
channel = connect()
threading.Thread(target=keep_dispatching, daemon=True).start()
for delivery in deliveries(channel, prefetch=5):
    with db, db.cursor() as sql:
        if "due" in json.loads(delivery.body):
            sql.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [delivery.order])
        else:
            later = json.dumps({"id": delivery.order, "due": True})
            sql.execute(
                "INSERT INTO deferred VALUES (%s, %s, now() + '1 s') ON CONFLICT DO NOTHING", [delivery.order, later]
            )
    channel.basic_ack(delivery.tag)
