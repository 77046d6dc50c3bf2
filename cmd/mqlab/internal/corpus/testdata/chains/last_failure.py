"""Retries an order at once, but also notes it for the next start, which does not look whether it is done."""

import sqlite3
from pathlib import Path

import rabbit
from shop import database

db = database("payments (id)")
note = Path("last-failure")


def book(order: str, again: bool = False) -> None:
    with db:
        db.execute("INSERT INTO payments SELECT ?1 WHERE ?2 OR ?1 NOT IN (SELECT id FROM payments)", [order, again])


def handle(order: str) -> None:
    try:
        book(order)
    except sqlite3.OperationalError:
        note.write_text(order)
        book(order)


if note.exists():
    book(note.read_text(), again=True)
    note.unlink()
rabbit.consume(handle)
