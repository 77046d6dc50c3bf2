"""Stores a parcel and announces it."""

import json
import time
import uuid

from rabbit import PERSISTENT, connect
from shop import BUG, database

db = database("parcels (id PRIMARY KEY)", autocommit=True)
channel = connect()
channel.confirm_delivery()
for queue in "orders", "changes":
    channel.queue_declare(queue, durable=True)
for method, _, body in channel.consume("orders"):
    try:
        parcel = json.loads(body)["id"]
    except ValueError:
        parcel = ""
    if parcel or BUG == "goes-on":
        new = db.execute("INSERT OR IGNORE INTO parcels VALUES (?)", [parcel]).rowcount
        kind = "updated" if BUG == "updated" and not new else "created"
        event = {"type": kind, "parcel": parcel, "at": time.time(), "trace": str(uuid.uuid4())}
        channel.basic_publish("", "changes", json.dumps(event), PERSISTENT)
    channel.basic_ack(method.delivery_tag)
