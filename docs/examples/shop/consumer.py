"""The README's example: it records payments in SQLite, and has a bug."""

import json
import sqlite3

import pika

db = sqlite3.connect("ledger.db")
db.execute("CREATE TABLE IF NOT EXISTS seen (order_id PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS payments (order_id, amount)")

channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
channel.queue_declare("payments", durable=True)
channel.basic_qos(prefetch_count=1)

for delivery, _, body in channel.consume("payments"):
    order = json.loads(body)
    new = db.execute("INSERT OR IGNORE INTO seen VALUES (:id)", order).rowcount
    db.commit()
    if new:
        db.execute("INSERT INTO payments VALUES (:id, :amount)", order)
    db.commit()
    channel.basic_ack(delivery.delivery_tag)
