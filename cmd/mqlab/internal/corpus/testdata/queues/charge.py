"""Charges a card under an idempotency key, and then stores the order."""

import json
import os
import time
import uuid
from urllib.request import Request, urlopen

from rabbit import consume
from shop import BUG, database

CHARGES = f"http://127.0.0.1:{os.environ['PSP_PORT']}/charges"
db = database("orders (id PRIMARY KEY)")


def pay(order: str) -> None:
    key = str(uuid.uuid4()) if BUG == "key-per-attempt" else order
    body = {"order": order, "at": time.time() if BUG == "changing-body" else None}
    urlopen(Request(CHARGES, json.dumps(body).encode(), {"Idempotency-Key": key}), timeout=10).close()
    with db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])


consume(pay)
