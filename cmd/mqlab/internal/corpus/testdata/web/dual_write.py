"""Stores an order, and then publishes its event to Redis."""

import os

import redis

from hook import serve
from shop import database

events = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]))
database("orders (id PRIMARY KEY)").close()


def place(order: str) -> None:
    database(autocommit=True).execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
    events.xadd("events", {"order": order})


serve(place)
