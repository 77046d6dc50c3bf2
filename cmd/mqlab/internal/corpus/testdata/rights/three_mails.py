"""Tells three people about each order, through a mail service that takes an idempotency key."""

import os
import urllib.request

from rabbit import consume

URL = f"http://127.0.0.1:{os.environ['PSP_PORT']}/mails"


def work(order: str) -> None:
    for person in "buyer", "seller", "carrier":
        request = urllib.request.Request(URL, f"{person}: {order}".encode(), {"Idempotency-Key": f"{order}-{person}"})
        urllib.request.urlopen(request, timeout=5).close()


consume(work)
