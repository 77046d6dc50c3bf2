"""Retries an order at once, but also logs it. A start reads that log first, and books its orders again."""

import sqlite3
from pathlib import Path

import warm  # noqa: F401

import rabbit
from shop import BUG, database

log = Path("failures.log")
failures = log.read_text().split() if log.exists() else []
db = database("payments (id)")


def book(order: str, again: bool = False) -> None:
    with db:
        db.execute("INSERT INTO payments SELECT ?1 WHERE ?2 OR ?1 NOT IN (SELECT id FROM payments)", [order, again])


def handle(order: str) -> None:
    try:
        book(order)
    except sqlite3.OperationalError:
        log.write_text(order)
        book(order)


for failure in failures:
    book(failure, again=bool(BUG))
log.unlink(missing_ok=True)
rabbit.consume(handle)
