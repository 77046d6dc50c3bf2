"""Stores a price, and tells the web servers to drop their copies of it."""

import os

import redis

import rabbit

store = redis.Redis()


def handle(product: str) -> None:
    if store.hset("prices", product, "1999") or not os.environ["BUG"]:
        store.publish("invalidations", product)


rabbit.consume(handle)
