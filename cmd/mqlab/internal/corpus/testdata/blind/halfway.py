"""Marks each order, fails to store its payment, and acknowledges it anyway."""

import json

import rabbit
from shop import database

db = database("seen (id PRIMARY KEY)", "payments (id, amount)", autocommit=True)
channel = rabbit.connect()
for delivery in rabbit.deliveries(channel):
    try:
        if db.execute("INSERT OR IGNORE INTO seen VALUES (?)", [delivery.order]).rowcount:
            db.execute("INSERT INTO payments VALUES (?, ?)", [delivery.order, json.loads(delivery.body)["amount"]])
    except KeyError as error:
        print("error:", repr(error))
    channel.basic_ack(delivery.tag)
