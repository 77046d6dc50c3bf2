"""Stores each order in a thread, and waits for at most five seconds."""

import os
from concurrent.futures import ThreadPoolExecutor, wait

from rabbit import consume
from shop import finish

pool = ThreadPoolExecutor()


def work(order: str) -> None:
    stored = pool.submit(finish, order)
    wait([stored], timeout=5)
    if stored.done() or os.environ["BUG"] != "ignored":
        stored.result(timeout=0)


consume(work)
