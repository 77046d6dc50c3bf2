"""A correct consumer: it charges an order, takes it from the stock, and publishes an event."""

import json
import logging
import signal
import threading
from urllib.error import HTTPError
from urllib.request import Request, urlopen

import pika
import psycopg

db = psycopg.connect("postgres://postgres@localhost/postgres", autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS orders (id text PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS outbox (id text PRIMARY KEY)")
db.execute("CREATE TABLE IF NOT EXISTS stock (item text PRIMARY KEY, sold int)")
db.execute("INSERT INTO stock VALUES ('book', 0) ON CONFLICT DO NOTHING")

channel = pika.BlockingConnection(pika.ConnectionParameters("localhost")).channel()
dead_letters = {"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders.dead"}
channel.queue_declare("orders.dead", durable=True)
channel.queue_declare("orders", durable=True, arguments=dead_letters)
channel.queue_declare("shipments", durable=True)
channel.basic_qos(prefetch_count=10)
channel.confirm_delivery()


def charge(order: str) -> None:
    request = Request("http://pay.example/charges", order.encode(), {"Idempotency-Key": order})
    try:
        urlopen(request, timeout=10).close()
    except HTTPError as error:
        if error.code == 400:
            raise ValueError("the provider has refused the charge") from error
        raise


def store(order: str) -> None:
    with db.transaction():
        if db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order]).rowcount:
            db.execute("UPDATE stock SET sold = sold + 1 WHERE item = 'book'")
            db.execute("INSERT INTO outbox VALUES (%s)", [order])


def relay() -> None:
    for (order,) in db.execute("SELECT id FROM outbox").fetchall():
        persistent = pika.BasicProperties(message_id=order, delivery_mode=2)
        channel.basic_publish("", "shipments", order, persistent, mandatory=True)  # waits for the confirm
        db.execute("DELETE FROM outbox WHERE id = %s", [order])


def handle(tag: int, body: bytes) -> None:
    try:
        order = str(json.loads(body)["id"])
        charge(order)
        store(order)
    except (ValueError, TypeError, KeyError, psycopg.DataError):
        logging.exception("this order can never succeed")
        channel.basic_reject(tag, requeue=False)
    else:
        channel.basic_ack(tag)


stopping = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stopping.set())
for delivery, _, body in channel.consume("orders", inactivity_timeout=0.2):
    if stopping.is_set():
        break
    if delivery:
        handle(delivery.delivery_tag, body)
    relay()
