"""Makes an order of a cart that is paid. With BUG, a failed attempt is refused until the order exists."""

import contextlib
import json
import os

import psycopg2

from hook import MissingError, serve
from shop import BUG

FAIL = "UPDATE orders SET state = 'failed' WHERE id = %(id)s" + ("" if BUG else " AND state <> 'paid'")


def accept(body: str) -> None:
    event = json.loads(body)
    with contextlib.closing(psycopg2.connect(os.environ["PG"])) as db, db, db.cursor() as cursor:
        if event["type"] == "paid":
            cursor.execute("INSERT INTO orders VALUES (%(id)s, 'paid') ON CONFLICT DO NOTHING", event)
            return
        cursor.execute(FAIL, event)
        if BUG and not cursor.rowcount:
            raise MissingError


serve(accept)
