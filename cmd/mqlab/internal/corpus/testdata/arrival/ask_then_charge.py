"""Asks one service for the customer's card, and charges it at another."""

import json
from urllib.request import Request, urlopen

import rabbit
from shop import BUG


def charge(order: str) -> None:
    with urlopen(f"http://customers.test/orders/{order}/card", timeout=5) as answer:
        card = json.load(answer)["card"]
    headers = {} if BUG == "no-key" else {"Idempotency-Key": order}
    body = json.dumps({"order": order, "card": card}).encode()
    urlopen(Request("http://payments.test/charges", body, headers), timeout=5).close()


rabbit.consume(charge)
