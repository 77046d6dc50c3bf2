"""Mails a receipt for each order. With BUG, a second part of the program mails it too."""

import os
import smtplib

import rabbit


def mail(order: str) -> None:
    with smtplib.SMTP("127.0.0.1", int(os.environ["SMTP_PORT"]), timeout=10) as server:
        server.sendmail("shop@example.test", "ann@example.test", f"Subject: Your receipt for {order}\n\nThank you.")


def handle(order: str) -> None:
    try:
        os.close(os.open(f"mailed-{order}", os.O_CREAT | os.O_EXCL))
    except FileExistsError:
        return
    mail(order)
    if os.environ["BUG"]:
        mail(order)


rabbit.consume(handle)
