"""Reads a Redis stream in a group, under a new name at each start."""

import os
from typing import Any

import redis

from shop import BUG, finish

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)
me = f"worker-{os.getpid()}"
while True:
    entries = [] if BUG == "no-claim" else queue.xautoclaim("orders", "shop", me, min_idle_time=60_000, count=1)[1]
    if not entries and (new := queue.xreadgroup("shop", me, {"orders": ">"}, count=1, block=1000)):
        _, entries = new[0]
    for entry, fields in entries:
        finish(fields["id"])
        queue.xack("orders", "shop", entry)
