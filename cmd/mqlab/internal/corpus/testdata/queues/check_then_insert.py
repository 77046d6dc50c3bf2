"""Looks for a payment before it stores one. The table has no unique key."""

import os

import psycopg2

from rabbit import consume
from shop import BUG

db = psycopg2.connect(os.environ["PG"])


def pay(order: str) -> None:
    with db, db.cursor() as sql:
        if BUG != "no-lock":
            sql.execute("SELECT pg_advisory_xact_lock(hashtext(%s))", [order])
        sql.execute("SELECT 1 FROM payments WHERE id = %s", [order])
        if not sql.fetchone():
            sql.execute("INSERT INTO payments VALUES (%s)", [order])


consume(pay)
