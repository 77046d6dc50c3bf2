"""Writes the marker and the entry between begin() and commit(), and creates the table on demand."""

import os

import pymysql

from rabbit import consume

db = pymysql.connect(host="127.0.0.1", port=int(os.environ["DB_PORT"]), user="app", database="shop")


def book(order: str) -> None:
    db.begin()
    with db.cursor() as sql:
        if sql.execute("INSERT IGNORE INTO seen VALUES (%s)", [order]):
            sql.execute("CREATE TABLE IF NOT EXISTS ledger (id varchar(64))")
            sql.execute("INSERT INTO ledger VALUES (%s)", [order])
    db.commit()


consume(book)
