"""Draws the key of a payment from a seeded generator, so a redelivery gets another key."""

import random

import rabbit
import warm  # noqa: F401
from shop import database

db = database("payments (key PRIMARY KEY, id)")


def handle(order: str) -> None:
    with db:
        db.execute("INSERT OR IGNORE INTO payments VALUES (?, ?)", [f"{random.getrandbits(64):016x}", order])


rabbit.consume(handle)
