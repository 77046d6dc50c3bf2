"""Reads the queue "orders" in batches."""

import json
from collections.abc import Iterator
from typing import Any


def batches(channel: Any) -> Iterator[dict[int, str]]:
    """Yields the orders that have come without a pause, by their delivery tags. It rejects malformed messages."""
    channel.queue_declare("orders", durable=True)
    channel.basic_qos(prefetch_count=50)
    batch: dict[int, str] = {}
    for method, _, body in channel.consume("orders", inactivity_timeout=0.2):
        if method:
            try:
                batch[method.delivery_tag] = json.loads(body)["id"]
            except ValueError:
                channel.basic_reject(method.delivery_tag, requeue=False)
        elif batch:
            yield batch
            batch = {}
