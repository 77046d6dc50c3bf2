"""Stores each batch in one transaction. After an error, it settles the orders up to the one that has failed."""

import os

import psycopg
from batch_loop import batches

import rabbit
from shop import BUG

db = psycopg.connect(os.environ["PG"], autocommit=True)
channel = rabbit.connect()
for batch in batches(channel):
    inserted: list[int] = []
    try:
        with db.transaction():
            for tag, order in batch.items():
                db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order])
                inserted.append(tag)
    except psycopg.errors.DeadlockDetected:
        if inserted and BUG == "acks-before-a-deadlock":
            channel.basic_ack(inserted[-1], multiple=True)
        channel.basic_nack(max(batch), multiple=True)
    except psycopg.DataError:
        if inserted and BUG == "acks-before-bad-data":
            channel.basic_ack(inserted[-1], multiple=True)
        channel.basic_reject(tag, requeue=False)
        channel.basic_nack(max(batch), multiple=True)
    else:
        channel.basic_ack(max(batch), multiple=True)
