import os
from pathlib import Path

from redis import Redis
from work import FIXED

redis = Redis(decode_responses=True)
name = f"worker-{os.getpid()}"
while True:
    entries = redis.xautoclaim("tasks", "workers", name, min_idle_time=60_000)[1] if FIXED else []
    if not entries:
        for _, new in redis.xreadgroup("workers", name, {"tasks": ">"}, count=1, block=2000):
            entries += new
    for entry, fields in entries:
        Path("done", fields["key"]).write_text("")
        redis.xack("tasks", "workers", entry)
