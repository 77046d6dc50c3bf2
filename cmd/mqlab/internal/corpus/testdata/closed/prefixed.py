"""Stores each order, and lowers the stock. The queue and the stock have the same prefix."""

import os
from typing import Any

import redis

from shop import BUG, database

LOWER_ONCE = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('HINCRBY', KEYS[2], 'mug', -2) end"

store: Any = redis.Redis(decode_responses=True)
db, me = database("orders (id PRIMARY KEY)"), f"worker-{os.getpid()}"
store.hsetnx("shop:stock", "mug", 1000)
while True:
    entries = store.xautoclaim("shop:jobs", "shop", me, min_idle_time=60_000, count=1)[1]
    if not entries and (new := store.xreadgroup("shop", me, {"shop:jobs": ">"}, count=1, block=1000)):
        _, entries = new[0]
    for entry, fields in entries:
        with db:
            db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [fields["id"]])
        if BUG:
            store.hincrby("shop:stock", "mug", -2)
        else:
            store.eval(LOWER_ONCE, 2, "shop:reserved", "shop:stock", fields["id"])
        store.xack("shop:jobs", "shop", entry)
