"""Stores an event in TABLE with each payment, and relays the events every ten seconds."""

import json
import os

import psycopg2

from rabbit import PERSISTENT, connect, consume, every

TABLE = os.environ["TABLE"]
channel = connect()
db = psycopg2.connect(os.environ["PG"])
sql = db.cursor()


def pay(order: str) -> None:
    with db:
        sql.execute("INSERT INTO payments VALUES (%s) ON CONFLICT DO NOTHING", [order])
        if sql.rowcount:
            sql.execute(f"INSERT INTO {TABLE} VALUES (%s)", [order])


def relay() -> None:
    with db:
        sql.execute(f"DELETE FROM {TABLE} RETURNING id")
        rows = sql.fetchall()
    for (order,) in rows:
        channel.basic_publish("", "paid", json.dumps({"paid": order}), PERSISTENT)


every(10, relay, channel)
consume(pay, channel)
