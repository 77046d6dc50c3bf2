"""Stores an order, and tries three times to store its shipment."""

import contextlib
import os
import sqlite3

import psycopg

import rabbit


def write(table: str, order: str) -> None:
    if os.environ["STORE"] == "sqlite":
        with contextlib.closing(sqlite3.connect("shop.db")) as file, file:
            file.execute(f"CREATE TABLE IF NOT EXISTS {table} (id text PRIMARY KEY)")
            file.execute(f"INSERT OR IGNORE INTO {table} VALUES (?)", (order,))
        return
    with psycopg.connect(os.environ["PG"], autocommit=True) as db:
        db.execute(f"INSERT INTO {table} VALUES (%s) ON CONFLICT DO NOTHING", (order,))


def handle(order: str) -> None:
    write("orders", order)
    for attempt in range(3):
        try:
            return write("shipments", order)
        except (psycopg.OperationalError, sqlite3.OperationalError):
            if attempt == 2 and not os.environ["BUG"]:
                raise
    print("no shipment for", order)


rabbit.consume(handle)
