"""Takes a device that it knows for an update: that keeps a single label, and needs no notice."""

import json

from rabbit import PERSISTENT, connect, deliveries
from shop import database

db, channel = database("devices (id PRIMARY KEY, labels)"), connect()
for queue in "changes", "notices":
    channel.queue_declare(queue, durable=True)
channel.confirm_delivery()
for device, tag, *_ in deliveries(channel):
    with db:
        new = db.execute("INSERT OR IGNORE INTO devices VALUES (?, 'red fragile')", [device]).rowcount
        if not new:
            db.execute("UPDATE devices SET labels = 'red' WHERE id = ?", [device])
    change = {"id": device, "type": "created" if new else "updated"}
    channel.basic_publish("", "changes", json.dumps(change), PERSISTENT)
    if new:
        channel.basic_publish("", "notices", device, PERSISTENT)
    channel.basic_ack(tag)
