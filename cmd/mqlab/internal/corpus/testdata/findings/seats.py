"""Gives each order the next free seat, and does not look whether it has one."""

from rabbit import consume
from shop import database

db = database()


def book(order: str) -> None:
    with db:
        db.execute("UPDATE seats SET owner = ? WHERE seat = (SELECT min(seat) FROM seats WHERE owner IS NULL)", [order])


consume(book)
