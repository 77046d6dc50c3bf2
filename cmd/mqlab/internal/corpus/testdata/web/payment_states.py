"""Sets the state of an order from the webhooks of a payment provider."""

import contextlib
import json
import os

import psycopg2

from hook import serve
from shop import BUG

EARLIER = {"paid": ["pending", "failed"], "failed": ["pending", "paid"] if BUG == "any-state" else ["pending"]}


def accept(body: str) -> None:
    event = json.loads(body)
    with contextlib.closing(psycopg2.connect(os.environ["PG"])) as db, db:
        db.cursor().execute(
            "UPDATE orders SET state = %s WHERE id = %s AND state = ANY(%s)",
            [event["type"], event["id"], EARLIER[event["type"]]],
        )


serve(accept)
