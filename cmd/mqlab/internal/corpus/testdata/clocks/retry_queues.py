"""Retries a failed order after 5 s, 30 s and 5 min, and then parks it."""

import os

import pika
import psycopg

import rabbit

STAGES = {"orders.retry.0": 5, "orders.retry.1": 30, "orders.retry.2": 300}
channel = rabbit.connect()
channel.confirm_delivery()
for name in "orders", "orders.dead":
    channel.queue_declare(name, durable=True)
for name, seconds in STAGES.items():
    back = {"x-message-ttl": 1000 * seconds, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "orders"}
    channel.queue_declare(name, durable=True, arguments=back)
for method, properties, body in channel.consume("orders"):
    try:
        with psycopg.connect(os.environ["PG"]) as db:
            db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [body.decode()])
    except psycopg.Error:
        failures = (properties.headers or {}).get("failures", 0)
        again = pika.BasicProperties(delivery_mode=2, headers={"failures": failures + 1})
        channel.basic_publish("", [*STAGES, "orders.dead"][failures], body, again)
    channel.basic_ack(method.delivery_tag)
