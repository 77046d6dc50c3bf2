"""Finishes each entry of a stream, and acknowledges it. A start first takes up the entries that are still pending."""

from typing import Any

import redis

from shop import BUG, finish

queue: Any = redis.Redis(decode_responses=True)
position = "0"
while True:
    found = queue.xreadgroup("shop", "worker", {"shop:jobs": position}, count=100, block=1000)
    for entry, fields in found[0][1] if found else []:
        finish(fields["id"])
        queue.xack("shop:jobs", "shops" if BUG else "shop", entry)
    position = ">"
