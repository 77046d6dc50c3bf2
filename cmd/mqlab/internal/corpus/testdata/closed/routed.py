"""Stores an order, and tells the warehouse through an exchange, with a persistent and confirmed event."""

import rabbit
from shop import BUG, finish

channel = rabbit.connect()
channel.confirm_delivery()
channel.exchange_declare("shop", "topic", durable=True)
channel.queue_declare("warehouse", durable=not BUG)
channel.queue_bind("warehouse", "shop", "order.*")


def handle(order: str) -> None:
    finish(order)
    channel.basic_publish("shop", "order.accepted", order, rabbit.PERSISTENT, mandatory=True)


rabbit.consume(handle, channel)
