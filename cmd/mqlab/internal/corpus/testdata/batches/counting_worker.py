"""A worker whose queue keeps statistics and a heartbeat under names of their own, as Sidekiq does."""

import os
import secrets
import threading
import time
from collections import deque

import redis

from shop import BUG

db = redis.Redis(decode_responses=True)
identity = f"worker:{os.getpid()}:{secrets.token_hex(6)}"
finished: deque[str] = deque()


def beat() -> None:
    while True:
        count = len([finished.pop() for _ in range(len(finished))])
        db.pipeline().execute_command("INCRBY", "processed", count).set(identity, time.time(), ex=60).execute()
        time.sleep(5)


threading.excepthook = lambda _: os._exit(1)
threading.Thread(target=beat, daemon=True).start()
while True:
    if order := db.lindex("taken", 0) or db.blmove("orders", "taken", 2):
        db.sadd("shipped", str(order))
        if BUG:
            db.incrby("sold", 1)
        db.lrem("taken", 1, str(order))
        finished.append(str(order))
