"""Stores each delivery as a refund. A message is an integer of eight bytes."""

import rabbit
from shop import database

db = database("refunds (id)", autocommit=True)
channel = rabbit.connect()
for method, _, body in channel.consume("orders"):
    db.execute("INSERT INTO refunds VALUES (?)", [int.from_bytes(body)])
    channel.basic_ack(method.delivery_tag)
