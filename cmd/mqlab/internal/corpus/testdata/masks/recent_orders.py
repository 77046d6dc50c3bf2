"""Keeps the latest orders under a lock. Most of its commands change nothing that lasts."""

import redis

import rabbit

store = redis.Redis()
store.set("schema", "2")


def handle(order: str) -> None:
    with store.lock(f"lock:{order}", timeout=5, sleep=1):
        store.zadd("recent", {order: int(order.removeprefix("order-"))})
        store.zremrangebyrank("recent", 0, -1001)
        store.expire("recent", 30 * 86400)
        store.ltrim("alerts", 0, 99)
        store.delete(f"page:{order}")
        store.set("shop:open", "yes")


rabbit.consume(handle)
