"""Draws the key of a payment from a seeded generator, so a redelivery gets another key."""

import random

import warm  # noqa: F401

import rabbit
from shop import database

db = database("payments (key PRIMARY KEY, id)")


def handle(order: str) -> None:
    with db:
        db.execute("INSERT OR IGNORE INTO payments VALUES (?, ?)", [f"{random.getrandbits(64):016x}", order])


rabbit.consume(handle)
