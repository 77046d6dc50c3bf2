"""Notes that an API key has leaked, and replaces the key."""

import os
import uuid

import psycopg2

import rabbit

db = psycopg2.connect(os.environ["PG"])


def handle(client: str) -> None:
    with db, db.cursor() as cursor:
        cursor.execute("INSERT INTO handled VALUES (%s) ON CONFLICT DO NOTHING", (client,))
        if not cursor.rowcount:
            return
        if os.environ["BUG"]:
            db.commit()
        cursor.execute("UPDATE api_keys SET token = %s WHERE id = %s", (str(uuid.uuid4()), client))


rabbit.consume(handle)
