"""Stores an invoice, and its text as a large object."""

import os

import psycopg2

import rabbit

db = psycopg2.connect(os.environ["PG"])


def handle(order: str) -> None:
    with db, db.cursor() as cursor:
        cursor.execute("INSERT INTO invoices VALUES (%s) ON CONFLICT DO NOTHING RETURNING document", (order,))
        created = cursor.fetchone()
        if not created:
            return
        if os.environ["BUG"]:
            db.commit()
        cursor.execute("SELECT lo_from_bytea(%s, %s)", (created[0], f"Invoice for {order}".encode()))


rabbit.consume(handle)
