"""Requeues a message after an error, but opens its database only once."""

import os
import time

import psycopg2

from rabbit import connect, deliveries

db = psycopg2.connect(os.environ["PG"])
channel = connect()
for delivery in deliveries(channel):
    try:
        with db, db.cursor() as sql:
            sql.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [delivery.order])
    except psycopg2.Error as error:
        print("will retry:", error)
        time.sleep(0.5)
        channel.basic_nack(delivery.tag, requeue=True)
    else:
        channel.basic_ack(delivery.tag)
