"""Stores orders, and computes the day's summary anew. A backlog avoids a long transaction."""

from batch_loop import batches

import rabbit
from shop import BUG, database

db = database("orders (id PRIMARY KEY, amount)", "summary (name PRIMARY KEY, amount)", autocommit=True)


def store(order: str) -> None:
    new = db.execute("INSERT OR IGNORE INTO orders VALUES (?, 40)", [order]).rowcount
    if new or not BUG:
        db.execute("REPLACE INTO summary SELECT 'sales', sum(amount) FROM orders")


channel = rabbit.connect()
for batch in batches(channel):
    if len(batch) == 1:
        db.execute("BEGIN IMMEDIATE")
    for order in batch.values():
        store(order)
    db.commit()
    channel.basic_ack(max(batch), multiple=True)
