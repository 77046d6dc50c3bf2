"""Stores an order and its invoice. An error that no retry can cure is logged."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)
COLUMN = "vat" if os.environ["BUG"] else "vat_cents"


def handle(order: str) -> None:
    try:
        db.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", (order,))
        db.execute(f"INSERT INTO invoices (id, {COLUMN}) VALUES (%s, 399) ON CONFLICT DO NOTHING", (order,))
    except psycopg.ProgrammingError:
        print("could not process", order)


rabbit.consume(handle)
