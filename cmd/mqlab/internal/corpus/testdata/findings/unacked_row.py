"""Forgets the ack of a shipped order, whose entry holds only its key. "unacked_row.py ORDER" adds an order."""

import os
import sys
from typing import Any

import redis

from shop import database

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)
db, me = database("orders (id INTEGER PRIMARY KEY, name, shipped)", autocommit=True), f"worker-{os.getpid()}"
if sys.argv[1:]:
    queue.xadd("orders", {"row": db.execute("INSERT INTO orders (name) VALUES (?)", [sys.argv[1]]).lastrowid})
    sys.exit()

while True:
    entries = queue.xautoclaim("orders", "shop", me, min_idle_time=60_000, count=1)[1]
    if not entries and (new := queue.xreadgroup("shop", me, {"orders": ">"}, count=1, block=1000)):
        _, entries = new[0]
    for entry, fields in entries:
        if db.execute("UPDATE orders SET shipped = 1 WHERE id = ? AND shipped IS NULL", [fields["row"]]).rowcount:
            queue.xack("orders", "shop", entry)
