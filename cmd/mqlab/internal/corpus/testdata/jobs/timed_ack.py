"""Appends the entries of a Redis stream to a file, and acknowledges them every 20 seconds."""

import os
import time
from typing import Any

import redis

INTERVAL = 20
queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)
position = "0"  # the pending entries come first
finished: list[str] = []
due = time.monotonic() + INTERVAL
while True:
    for _, entries in queue.xreadgroup("shop", "worker", {"orders": position}, block=1000):
        for entry, fields in entries:
            with open("ledger.txt", "ab", buffering=0) as ledger:
                ledger.write(f"{fields['id']}\n".encode())
            finished.append(entry)
    position = ">"
    if time.monotonic() > due:
        if finished:
            queue.xack("orders", "shop", *finished)
        finished, due = [], time.monotonic() + INTERVAL
