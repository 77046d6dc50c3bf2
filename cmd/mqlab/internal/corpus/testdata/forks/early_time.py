"""Compares times with the moment of its start."""

import json
import sqlite3
import time
from datetime import datetime

import warm  # noqa: F401

import rabbit
from shop import BUG, database

STARTED = time.time()
db = database("payments (id PRIMARY KEY)")
channel = rabbit.connect()

for d in rabbit.deliveries(channel):
    outdated = BUG == "drops-older" and datetime.fromisoformat(json.loads(d.body)["at"]).timestamp() < STARTED
    try:
        with db:
            db.execute("INSERT OR IGNORE INTO payments SELECT ? WHERE NOT ?", [d.order, outdated])
    except sqlite3.OperationalError:
        if BUG != "forgives-at-first" or time.time() > STARTED + 60:
            raise
    channel.basic_ack(d.tag)
