"""Has two mistakes with different cures: the fetch is not atomic, and the ack precedes the work."""

import os
from typing import Any

import redis

from shop import database

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)
db = database("hits (job PRIMARY KEY)")
for job in queue.smembers("unacked"):
    queue.lpush("jobs", job)
while True:
    if fetched := queue.brpop("jobs", 5):
        queue.sadd("unacked", fetched[1])
        queue.srem("unacked", fetched[1])
        with db:
            db.execute("INSERT OR IGNORE INTO hits VALUES (?)", [fetched[1]])
