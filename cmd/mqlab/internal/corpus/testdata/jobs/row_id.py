"""Ships the order whose key a job holds. "row_id.py ORDER" stores an order and adds its job."""

import os
import sys
from typing import Any

import redis

from shop import database

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]))
db = database("orders (id INTEGER PRIMARY KEY, name, shipped)", autocommit=True)
if sys.argv[1:]:
    queue.lpush("jobs", db.execute("INSERT INTO orders (name) VALUES (?)", [sys.argv[1]]).lastrowid)
    sys.exit()

while True:
    while queue.lmove("working", "jobs"):  # unfinished jobs return at each start, and when the worker is idle
        pass
    while job := queue.blmove("jobs", "working", 2, "RIGHT", "LEFT"):
        db.execute("UPDATE orders SET shipped = 1 WHERE id = ?", [int(job)])
        queue.lrem("working", 1, job)
