"""Marks each order once, but charges each delivery, in a second database of the same server."""

import os
from typing import Any

import pymysql

from rabbit import consume


def log_in(name: str) -> Any:
    return pymysql.connect(host="127.0.0.1", port=int(os.environ["DB_PORT"]), database=name, autocommit=True).cursor()


def work(order: str) -> None:
    shop.execute("INSERT IGNORE INTO seen VALUES (%s)", [order])
    books.execute("INSERT INTO charges VALUES (%s)", [order])


books, shop = log_in("books"), log_in("shop")
consume(work)
