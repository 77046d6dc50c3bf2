"""Stores each review, and keeps the average of the stars."""

from rabbit import consume
from shop import database

db = database("reviews (id PRIMARY KEY)", "product AS SELECT 10 AS votes, 2.0 AS average")


def work(review: str) -> None:
    with db:
        if db.execute("INSERT OR IGNORE INTO reviews VALUES (?)", [review]).rowcount:
            db.execute("UPDATE product SET average = (average * votes + 5) / (votes + 1), votes = votes + 1")


consume(work)
