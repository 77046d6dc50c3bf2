"""Stores a message, acknowledges it, and then does the work. A start takes up what a crash has left."""

from rabbit import connect, deliveries
from shop import BUG, database

db = database("inbox (id PRIMARY KEY, state)", "orders (id)")


def work(order: str) -> None:
    with db:
        if db.execute("UPDATE inbox SET state = 'done' WHERE id = ? AND state != 'done'", [order]).rowcount:
            db.execute("INSERT INTO orders VALUES (?)", [order])


with db:
    if BUG == "marks-first":
        left = db.execute("UPDATE inbox SET state = 'recovering' WHERE state = 'pending' RETURNING id").fetchall()
    else:
        left = db.execute("SELECT id FROM inbox WHERE state = 'pending'").fetchall()
for (order,) in left:
    work(order)

channel = connect()
for delivery in deliveries(channel):
    with db:
        db.execute("INSERT OR IGNORE INTO inbox VALUES (?, 'pending')", [delivery.order])
    channel.basic_ack(delivery.tag)
    work(delivery.order)
