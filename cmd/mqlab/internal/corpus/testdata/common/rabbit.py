"""A consumer loop for the queue "orders". An exception ends the program."""

import json
import os
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import pika

PERSISTENT = pika.BasicProperties(delivery_mode=2)


class Delivery(NamedTuple):
    order: str
    tag: int
    message_id: str
    body: bytes


def connect() -> Any:
    """Returns a channel on a new connection."""
    return pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()


def deliveries(channel: Any, prefetch: int = 1, auto_delete: bool = False) -> Iterator[Delivery]:
    """Yields the well-formed messages, and rejects the others."""
    channel.queue_declare("orders", durable=True, auto_delete=auto_delete)
    channel.basic_qos(prefetch_count=prefetch)
    for method, properties, body in channel.consume("orders"):
        try:
            order = json.loads(body)["id"]
        except ValueError:
            channel.basic_reject(method.delivery_tag, requeue=False)
        else:
            yield Delivery(order, method.delivery_tag, properties.message_id, body)


def consume(work: Callable[[str], object], channel: Any = None) -> None:
    """Acknowledges each order after its work. The channel's timers run between two orders."""
    channel = channel or connect()

    def handle(_channel: Any, method: Any, _properties: Any, body: bytes) -> None:
        try:
            order = json.loads(body)["id"]
        except ValueError:
            channel.basic_reject(method.delivery_tag, requeue=False)
        else:
            work(order)
            channel.basic_ack(method.delivery_tag)

    channel.queue_declare("orders", durable=True)
    channel.basic_qos(prefetch_count=1)
    channel.basic_consume("orders", handle)
    channel.start_consuming()


def every(seconds: float, job: Callable[[], object], channel: Any) -> None:
    def tick() -> None:
        job()
        channel.connection.call_later(seconds, tick)

    channel.connection.call_later(seconds, tick)
