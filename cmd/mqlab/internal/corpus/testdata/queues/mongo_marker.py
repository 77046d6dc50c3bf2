"""Uses MongoDB without a transaction: first a marker, then the account."""

import contextlib
import os

from pymongo import MongoClient
from pymongo.errors import DuplicateKeyError

from rabbit import consume

db = MongoClient[dict[str, object]]("127.0.0.1", int(os.environ["DB_PORT"])).shop


def book(order: str) -> None:
    with contextlib.suppress(DuplicateKeyError):
        db.processed.insert_one({"_id": order})
        db.accounts.update_one({"_id": 1}, {"$inc": {"balance": 100}, "$push": {"entries": order}}, upsert=True)


consume(book)
