"""Follows a stream, and rewrites its position in place."""

import json
import os
import time
from typing import Any

import redis

from shop import finish

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True, protocol=2)
# Like a large program, this one talks to its server some time before it reads its position.
queue.info("server")
time.sleep(0.3)
with open("cursor") as file:
    position = json.load(file)

while True:
    for _, entries in queue.xread({"orders": position}, block=2000):
        for position, fields in entries:
            finish(fields["id"])
            with open("cursor", "w") as file:
                json.dump(position, file)
