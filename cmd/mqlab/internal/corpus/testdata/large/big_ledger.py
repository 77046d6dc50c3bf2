"""Stores a payment, and adds it to a balance. STORE selects the database. With BUG, a commit lies between."""

import os
import sqlite3
from typing import Any

import psycopg2
import pymysql

import rabbit


def connect() -> tuple[Any, str]:
    """Returns a connection, and the statement that stores a payment unless it exists."""
    match os.environ["STORE"]:
        case "postgres":
            return psycopg2.connect(os.environ["PG"]), "INSERT INTO payments VALUES (%s, 7, 100) ON CONFLICT DO NOTHING"
        case "mysql":
            db = pymysql.connect(host="127.0.0.1", port=int(os.environ["DB_PORT"]), user="root", database="shop")
            return db, "INSERT IGNORE INTO payments VALUES (%s, 7, 100)"
    return sqlite3.connect("shop.db", timeout=60), "INSERT OR IGNORE INTO payments VALUES (?, 7, 100)"


db, insert = connect()


def handle(order: str) -> None:
    cursor = db.cursor()
    cursor.execute(insert, (order,))
    if cursor.rowcount:
        if os.environ["BUG"]:
            db.commit()
        cursor.execute("UPDATE accounts SET balance = balance + 100 WHERE id = 7")
    db.commit()


rabbit.consume(handle)
