"""The settings and the idempotent handler of every Python consumer."""

import os
import threading

QUEUE = os.environ["QUEUE"]
FIXED = os.environ["VARIANT"] == "fixed"
_lock = threading.Lock()


def work(key: str) -> None:
    with _lock, open("done.txt", "a+") as done:
        done.seek(0)
        if key not in done.read().split():
            done.write(key + "\n")
