"""Counts the views of each product. It calls its own port, and connects to Redis only for its first message."""

import json
import os
import socket
from typing import Any

import pika
import redis

health = socket.create_server(("127.0.0.1", int(os.environ["HTTP_PORT"])))
probe = socket.create_connection(health.getsockname())
probe.sendall(b"ready\n")
cache = redis.Redis()


def handle(channel: Any, method: Any, _: Any, body: bytes) -> None:
    product = json.loads(body)
    cache.hincrby(method.routing_key, product["id"], 1)
    channel.basic_ack(method.delivery_tag)


channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
channel.exchange_declare("products", "topic", durable=True)
channel.queue_declare("viewed", durable=True)
channel.queue_bind("viewed", "products", "product.viewed")
channel.basic_consume("viewed", handle)
channel.start_consuming()
