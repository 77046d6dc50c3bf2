"""Creates the shipment of a paid order. With BUG, an error refunds the order, although the message comes again."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)


def handle(order: str) -> None:
    try:
        db.execute("INSERT INTO shipments VALUES (%s, 4900) ON CONFLICT DO NOTHING", (order,))
    except psycopg.Error:
        if os.environ["BUG"]:
            db.execute("INSERT INTO refunds VALUES (%s, 4900) ON CONFLICT DO NOTHING", (order,))
        raise


rabbit.consume(handle)
