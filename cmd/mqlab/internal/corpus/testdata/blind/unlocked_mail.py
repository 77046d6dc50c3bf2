"""Mails each order that has no mark yet, and takes no lock."""

import os
import smtplib

from rabbit import consume
from shop import database

db = database("mailed (id PRIMARY KEY)", autocommit=True)


def work(order: str) -> None:
    if not db.execute("SELECT 1 FROM mailed WHERE id = ?", [order]).fetchall():
        with smtplib.SMTP("127.0.0.1", int(os.environ["SMTP_PORT"]), "localhost", timeout=30) as smtp:
            smtp.sendmail("shop@example.test", "buyer@example.test", f"Subject: {order}\r\n\r\nThank you")
        db.execute("INSERT OR IGNORE INTO mailed VALUES (?)", [order])


consume(work)
