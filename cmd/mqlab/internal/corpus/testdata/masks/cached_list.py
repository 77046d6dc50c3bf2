"""Stores an order, and removes the cached list of all orders."""

from redis import Redis, RedisError
from redis.backoff import NoBackoff
from redis.retry import Retry

import rabbit
from shop import BUG, database

db = database("orders (id PRIMARY KEY)", autocommit=True)
cache = Redis(retry=Retry(NoBackoff(), 0))


def handle(order: str) -> None:
    """With BUG, a failure of the cache does not count as a failure of the order."""
    db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])
    try:
        cache.delete("order-list")
    except RedisError:
        if not BUG:
            raise


rabbit.consume(handle)
