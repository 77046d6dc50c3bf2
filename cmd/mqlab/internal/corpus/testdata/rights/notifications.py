"""Stores a numbered notification for each order, and counts the unread ones."""

import os
from typing import Any

import redis

from rabbit import consume

store: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]))


def work(order: str) -> None:
    def notify(pipe: Any) -> None:
        if pipe.exists(seen):
            return
        number = pipe.incr("next_id")
        pipe.multi()
        pipe.hset(f"notification:{number}", "order", order)
        pipe.hincrby("unread", "ada", 1)
        pipe.set(seen, 1, ex=604800)

    seen = f"notified:{order}"
    store.transaction(notify, seen)


consume(work)
