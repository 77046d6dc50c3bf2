"""An outbox for mails. Like Ruby's client, it sends each line alone, but only the final dot has an effect."""

import os
import smtplib
import sqlite3
import string
import threading
import time

from hook import serve
from shop import database


def sql(statement: str, *values: str) -> list[tuple[str]]:
    try:
        return database(autocommit=True).execute(statement, values).fetchall()
    except sqlite3.Error:
        os._exit(1)


def send(order: str) -> bool:
    try:
        with smtplib.SMTP("127.0.0.1", int(os.environ["SMTP_PORT"]), "localhost") as server:
            server.helo()
            server.mail("shop@example.test")
            server.rcpt("buyer@example.test")
            server.docmd("DATA")
            for line in [f"Subject: {order}", "", *(f"<p>paragraph {c * 3}x</p>" for c in string.ascii_letters)]:
                server.send(line + "\r\n")
            return server.docmd(".")[0] == 250
    except OSError as error:
        print("cannot send the mail:", error)
        return False


def relay() -> None:
    while True:
        for (order,) in sql("SELECT id FROM orders WHERE NOT mailed"):
            if send(order):
                sql("UPDATE orders SET mailed = 1 WHERE id = ?", order)
        time.sleep(0.1)


database("orders (id PRIMARY KEY, mailed)").close()
threading.Thread(target=relay, daemon=True).start()
serve(lambda order: sql("INSERT OR IGNORE INTO orders VALUES (?, 0)", order))
