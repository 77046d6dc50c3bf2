"""Pays through an SQL function, and only logs an error. TAIL does not change what the statement does."""

import os

import psycopg2

from rabbit import consume


def connect() -> psycopg2.extensions.cursor:
    db = psycopg2.connect(os.environ["PG"])
    db.autocommit = True
    return db.cursor()


sql = connect()


def pay(order: str) -> None:
    global sql
    try:
        sql.execute("SELECT pay(%s) " + os.environ["TAIL"], [order])
    except psycopg2.Error as error:
        print(error)
        sql = connect()


consume(pay)
