"""Retries an order at once, but also logs it with the time. A start books an order again that has failed earlier."""

import sqlite3
import time
from pathlib import Path

import warm  # noqa: F401

import rabbit
from shop import database

STARTED = time.time()
db, channel, log = database("payments (id)"), rabbit.connect(), Path("failures.log")


def book(order: str, again: bool = False) -> None:
    with db:
        db.execute("INSERT INTO payments SELECT ?1 WHERE ?2 OR ?1 NOT IN (SELECT id FROM payments)", [order, again])


def handle(order: str) -> None:
    try:
        book(order)
    except sqlite3.OperationalError:
        log.write_text(f"{order} {time.time()}")
        book(order)


if log.exists():
    failure, at = log.read_text().split()
    book(failure, again=float(at) < STARTED)
    log.unlink()
rabbit.consume(handle, channel)
