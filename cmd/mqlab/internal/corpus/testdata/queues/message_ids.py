"""A consumer that remembers message IDs. "message_ids.py ORDER" is its producer, with a new ID for each attempt."""

import json
import sys
import uuid

import pika
from pika.exceptions import AMQPError

from rabbit import connect, deliveries
from shop import database


def produce(order: str) -> None:
    for _ in range(5):
        properties = pika.BasicProperties(message_id=str(uuid.uuid4()), delivery_mode=2)
        try:
            channel = connect()
            channel.confirm_delivery()
            channel.basic_publish("", "orders", json.dumps({"id": order}), properties)
            return
        except AMQPError as error:
            print("no confirm:", repr(error))
    sys.exit(1)


def consume() -> None:
    db = database("inbox (message_id PRIMARY KEY)", "orders (id)")
    channel = connect()
    for delivery in deliveries(channel):
        with db:
            if db.execute("INSERT OR IGNORE INTO inbox VALUES (?)", [delivery.message_id]).rowcount:
                db.execute("INSERT INTO orders VALUES (?)", [delivery.order])
        channel.basic_ack(delivery.tag)


if sys.argv[1:]:
    produce(sys.argv[1])
else:
    consume()
