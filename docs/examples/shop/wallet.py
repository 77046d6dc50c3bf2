"""The tutorial's service: it credits top-ups to wallets, and has a bug."""

import json
import logging

import pika
import psycopg

db = psycopg.connect("postgres://postgres@localhost/postgres", autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS topups (id text PRIMARY KEY, owner text, cents int)")
db.execute("CREATE TABLE IF NOT EXISTS wallets (owner text PRIMARY KEY, balance bigint)")
db.execute("INSERT INTO wallets VALUES ('demo', 0) ON CONFLICT DO NOTHING")


def credit(id: str, owner: str, cents: int) -> None:
    with db.transaction():
        db.execute("INSERT INTO topups VALUES (%s, %s, %s) ON CONFLICT DO NOTHING", [id, owner, cents])
        db.execute("UPDATE wallets SET balance = balance + %s WHERE owner = %s", [cents, owner])


channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
dead_letters = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "topups.dead"}
channel.queue_declare("topups.dead", durable=True)
channel.queue_declare("topups", durable=True, arguments=dead_letters)
channel.basic_qos(prefetch_count=10)

# Any other error ends the process. Its supervisor restarts it, and the message comes again.
for delivery, _, body in channel.consume("topups"):
    try:
        credit(**json.loads(body))
    except (ValueError, TypeError, psycopg.DataError):
        logging.exception("invalid top-up")
        channel.basic_reject(delivery.delivery_tag, requeue=False)
    else:
        channel.basic_ack(delivery.delivery_tag)
