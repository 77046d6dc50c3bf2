"""Writes an entry and its marker in one transaction. After a deadlock, MySQL has rolled back both."""

import os

import pymysql

from rabbit import consume
from shop import BUG

DEADLOCK = 1213

db = pymysql.connect(host="127.0.0.1", port=int(os.environ["DB_PORT"]), user="app", database="shop")
sql = db.cursor()
sql.execute("CREATE TABLE IF NOT EXISTS ledger (id varchar(64))")


def mark(order: str) -> None:
    if sql.execute("INSERT IGNORE INTO seen VALUES (%s)", [order]):
        db.commit()
    else:
        db.rollback()


def book(order: str) -> None:
    try:
        sql.execute("INSERT INTO ledger VALUES (%s)", [order])
        mark(order)
    except pymysql.DataError as error:
        print("dropping", order, error)
        db.rollback()
    except pymysql.OperationalError as error:
        if error.args[0] != DEADLOCK:
            raise
        again = mark if BUG == "repeats-the-statement" else book
        again(order)


consume(book)
