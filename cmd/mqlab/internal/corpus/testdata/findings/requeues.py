"""Takes an order that is already stored for a failure, and asks for it again."""

from rabbit import connect, deliveries
from shop import database

db, channel = database("orders (id PRIMARY KEY)"), connect()
for order, tag, *_ in deliveries(channel):
    with db:
        stored = db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order]).rowcount
    if stored:
        channel.basic_ack(tag)
    else:
        channel.basic_nack(tag)
