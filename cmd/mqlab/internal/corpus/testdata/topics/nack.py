"""Needs the messages of a key in order, but goes on after a negative ack."""

import os
import sqlite3

import pulsar

from shop import database

db = database("orders (id UNIQUE)", autocommit=True)
client = pulsar.Client(f"pulsar://{os.environ['ADDRESS']}", logger=pulsar.ConsoleLogger(pulsar.LoggerLevel.Warn))
consumer = client.subscribe(
    "orders",
    "shop",
    consumer_type=pulsar.ConsumerType.KeyShared,
    negative_ack_redelivery_delay_ms=500,
    initial_position=pulsar.InitialPosition.Earliest,
)
while True:
    message = consumer.receive()
    try:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [message.data()])
        consumer.acknowledge(message)
    except sqlite3.Error as error:
        print(error)
        consumer.negative_acknowledge(message)
