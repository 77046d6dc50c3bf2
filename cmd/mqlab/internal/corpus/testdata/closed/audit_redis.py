"""Notes an order in two sets of Redis. The second one is changed in a transaction."""

import redis

import rabbit
from shop import BUG


def handle(order: str) -> None:
    with redis.Redis(single_connection_client=True) as store:
        store.sadd("orders", order)
        store.execute_command("MULTI")
        store.execute_command("SADD", "audit", order)
        if not BUG:
            store.execute_command("EXEC")


rabbit.consume(handle)
