"""Skips an entry that is already stored, and forgets to acknowledge it."""

import os
from typing import Any

import redis

from shop import database

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)
db, me = database("orders (id PRIMARY KEY)"), f"worker-{os.getpid()}"
while True:
    entries = queue.xautoclaim("orders", "shop", me, min_idle_time=60_000, count=1)[1]
    if not entries and (new := queue.xreadgroup("shop", me, {"orders": ">"}, count=1, block=1000)):
        _, entries = new[0]
    for entry, fields in entries:
        with db:
            stored = db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [fields["id"]]).rowcount
        if stored:
            queue.xack("orders", "shop", entry)
