"""Stores an address. A trigger notes the ID of the transaction."""

import os

import psycopg2

import rabbit

db = psycopg2.connect(os.environ["PG"])


def handle(customer: str) -> None:
    with db, db.cursor() as cursor:
        cursor.execute("INSERT INTO addresses VALUES (%s, 'Graz') ON CONFLICT DO NOTHING", (customer,))


rabbit.consume(handle)
