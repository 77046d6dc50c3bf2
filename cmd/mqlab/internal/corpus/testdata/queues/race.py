"""Checks and writes under autocommit, in two forms whose write is hard to see."""

import os
import sys

import psycopg

from rabbit import consume

db = psycopg.connect(os.environ["PG"], autocommit=True, prepare_threshold=None)  # as behind PgBouncer


def insert(order: object) -> None:
    if not db.execute("SELECT 1 FROM subscriptions WHERE id = %s", [order]).fetchone():
        db.execute("INSERT INTO subscriptions VALUES (%s, %s)", [order, "monthly subscription, basic plan"])


def function(order: object) -> None:
    sql = psycopg.ClientCursor(db)
    if not sql.execute("SELECT 1 FROM subscriptions WHERE id = %s", [order]).fetchone():
        sql.execute("SELECT subscribe(%s) FROM products WHERE id = 'book'", [order])


consume({"insert": insert, "function": function}[sys.argv[1]])
