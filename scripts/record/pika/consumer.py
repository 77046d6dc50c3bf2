import threading
from typing import Any

import pika
from work import QUEUE, work


def handle(channel: Any, method: Any, _properties: object, body: bytes) -> None:
    work(body.decode())
    channel.basic_ack(method.delivery_tag)


connection = pika.Connection(pika.ConnectionParameters())
channel = connection.channel()
channel.queue_declare(QUEUE, durable=True)
channel.basic_consume(QUEUE, handle)
try:
    threading.Event().wait()
finally:
    connection.close()
