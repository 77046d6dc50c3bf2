"""Takes each payment into an inbox and books it. On every 60th turn, the loop books what a crash has left there."""

import itertools
import os
import sqlite3
from typing import Any

import rabbit

db = sqlite3.connect("bank.db", timeout=30)
db.executescript("""CREATE TABLE IF NOT EXISTS inbox (id PRIMARY KEY, attempts, state);
CREATE TABLE IF NOT EXISTS accounts (id PRIMARY KEY, balance); INSERT OR IGNORE INTO accounts VALUES ('ada', 0);""")
AGAIN = "DO UPDATE SET attempts = attempts + 1" if os.environ["COUNTS"] else "DO NOTHING"


def book(payment: str) -> None:
    with db:
        if db.execute("UPDATE inbox SET state = 'booked' WHERE id = ? AND state = 'new'", (payment,)).rowcount:
            db.execute("UPDATE accounts SET balance = balance + 500")


def handle(channel: Any, method: Any, _properties: Any, body: bytes) -> None:
    if not body.endswith(b"}"):
        channel.basic_reject(method.delivery_tag, requeue=False)
        return
    with db:
        db.execute(f"INSERT INTO inbox VALUES (?, 1, 'new') ON CONFLICT {AGAIN}", (body.decode(),))
    if os.environ["COUNTS"]:
        book(body.decode())
    channel.basic_ack(method.delivery_tag)
    book(body.decode())


channel = rabbit.connect()
channel.queue_declare("orders", durable=True)
channel.basic_consume("orders", handle)
for turn in itertools.count(1):
    channel.connection.process_data_events(time_limit=1)
    if turn % 60 == 0:
        for (left,) in db.execute("SELECT id FROM inbox WHERE state = 'new'").fetchall():
            book(left)
