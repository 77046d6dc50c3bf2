"""Stores each note. A relay announces it with an event that holds only the row's random key."""

import threading
import uuid
from contextlib import closing

import hook
import rabbit
from shop import database

TABLE = "notes (id PRIMARY KEY, text UNIQUE, announced)"


def accept(text: str) -> None:
    with closing(database(TABLE)) as db, db:
        db.execute("INSERT OR IGNORE INTO notes VALUES (?, ?, 0)", [str(uuid.uuid4()), text])


db = database(TABLE, autocommit=True)
channel = rabbit.connect()
channel.confirm_delivery()
threading.Thread(target=hook.serve, args=[accept], daemon=True).start()
while True:
    for (key,) in db.execute("SELECT id FROM notes WHERE NOT announced").fetchall():
        channel.basic_publish("", "events", key, rabbit.PERSISTENT)
        db.execute("UPDATE notes SET announced = 1 WHERE id = ?", [key])
    channel.connection.sleep(0.2)
