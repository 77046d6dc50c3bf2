"""Handles messages on four threads, under an ack timeout. The table has no unique key."""

import os
import sqlite3
import time
from concurrent.futures import ThreadPoolExecutor

import pulsar

from shop import database

database("orders (id)").close()
client = pulsar.Client(f"pulsar://{os.environ['ADDRESS']}", logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Warn))
consumer = client.subscribe(
    "orders",
    "shop",
    consumer_type=pulsar.ConsumerType.Shared,
    unacked_messages_timeout_ms=10_000,
    negative_ack_redelivery_delay_ms=500,
    initial_position=pulsar.InitialPosition.Earliest,
)


def handle(message: pulsar.Message) -> None:
    try:
        db = database(autocommit=True)
        if not db.execute("SELECT 1 FROM orders WHERE id = ?", [message.data()]).fetchall():
            time.sleep(0.05)  # the work
            db.execute("INSERT INTO orders VALUES (?)", [message.data()])
        consumer.acknowledge(message)
    except sqlite3.Error as error:
        print(error)
        consumer.negative_acknowledge(message)


pool = ThreadPoolExecutor(4)
while True:
    pool.submit(handle, consumer.receive())
