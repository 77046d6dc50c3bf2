"""Stores an order, and announces it on a transacted channel."""

import rabbit
from shop import BUG, finish

channel = rabbit.connect()
events = channel.connection.channel()
events.queue_declare("events", durable=True)
events.tx_select()


def handle(order: str) -> None:
    finish(order)
    events.basic_publish("", "events", order, rabbit.PERSISTENT)
    if not BUG:
        events.tx_commit()


rabbit.consume(handle, channel)
