"""Marks an appointment as seen, and then completes it from the patient's record."""

from rabbit import consume
from shop import database

db = database("visits (id PRIMARY KEY, phone, note)")


def book(order: str) -> None:
    with db:
        new = db.execute("INSERT OR IGNORE INTO visits (id) VALUES (?)", [order]).rowcount
    if new:
        with db:
            db.execute("UPDATE visits SET (phone, note) = (SELECT phone, note FROM patients) WHERE id = ?", [order])
            db.execute("UPDATE patients SET visits = visits + 1")


consume(book)
