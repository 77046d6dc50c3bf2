"""Replaces a document in a search index, and sends a text message under a stable reference."""

import hashlib
import json
import os
import time
from urllib.parse import quote
from urllib.request import Request, urlopen

from rabbit import consume


def call(method: str, path: str, body: str) -> None:
    urlopen(Request(f"http://127.0.0.1:{os.environ['PSP_PORT']}{path}", body.encode(), method=method)).close()


def notify(order: str) -> None:
    call("PUT", f"/orders/{order}", json.dumps({"shipped": time.time()}))
    text = quote(order.replace("-", " ") + " has shipped")
    call("POST", "/texts", f"text={text}&reference={hashlib.sha256(order.encode()).hexdigest()}")


consume(notify)
