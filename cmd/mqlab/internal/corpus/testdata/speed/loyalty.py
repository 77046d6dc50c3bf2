"""Credits loyalty points in MongoDB. One atomic update checks for a duplicate, and adds the points."""

import os

from pymongo import MongoClient

from rabbit import consume

db = MongoClient[dict[str, object]]("127.0.0.1", int(os.environ["DB_PORT"])).shop
db.members.update_one({"_id": "ada"}, {"$setOnInsert": {"points": 0, "orders": []}}, upsert=True)


def credit(order: str) -> None:
    db.members.update_one(
        {"_id": "ada", "orders": {"$ne": order}}, {"$inc": {"points": 10}, "$push": {"orders": order}}
    )
    db.receipts.update_one({"_id": order}, {"$set": {"points": 10}}, upsert=True)


consume(credit)
