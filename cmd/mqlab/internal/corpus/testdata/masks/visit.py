"""Stores a visit under an advisory lock. Most of its statements change nothing, or only a time."""

import os

import psycopg2

import rabbit

db = psycopg2.connect(os.environ["PG"])
db.autocommit = True


def handle(visit: str) -> None:
    with db.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_lock(hashtext(%s))", (visit,))
        cursor.execute("UPDATE shops SET open = true WHERE id = 1")
        cursor.execute("INSERT INTO handled VALUES (%s) ON CONFLICT (id) DO UPDATE SET id = excluded.id", (visit,))
        cursor.execute("UPDATE shops SET visited = now() WHERE id = 1")
        cursor.execute("CALL close_idle_shops()")
        cursor.execute("SELECT pg_advisory_unlock(hashtext(%s))", (visit,))


rabbit.consume(handle)
