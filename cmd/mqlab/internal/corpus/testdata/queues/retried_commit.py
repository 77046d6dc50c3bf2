"""Stores the payment and its marker together, and retries a transaction after a failover."""

import os

import psycopg2

from rabbit import consume

db = psycopg2.connect(os.environ["PG"])


def transaction(order: str, *statements: str) -> int:
    """Returns the row count of the last statement."""
    global db
    while True:
        try:
            with db, db.cursor() as sql:
                for statement in statements:
                    sql.execute(statement, [order])
                return sql.rowcount
        except (psycopg2.OperationalError, psycopg2.InterfaceError):
            db = psycopg2.connect(os.environ["PG"])


def pay(order: str) -> None:
    if not transaction(order, "SELECT 1 FROM seen WHERE id = %s"):
        transaction(order, "INSERT INTO payments VALUES (%s)", "INSERT INTO seen VALUES (%s) ON CONFLICT DO NOTHING")


consume(pay)
