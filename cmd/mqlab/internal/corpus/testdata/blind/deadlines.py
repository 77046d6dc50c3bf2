"""Gives each write five seconds, and acknowledges the order even if the time runs out."""

import contextlib
import signal
import time
from concurrent.futures import ThreadPoolExecutor

from rabbit import consume
from shop import BUG, finish

pool = ThreadPoolExecutor()


def by_wall_clock(order: str) -> None:
    stored, deadline = pool.submit(finish, order), time.time() + 5
    while not stored.done() and time.time() < deadline:
        time.sleep(0.005)
    if stored.done():
        stored.result()


def by_alarm(order: str) -> None:
    with contextlib.suppress(TimeoutError):
        signal.alarm(5)
        finish(order)
        signal.alarm(0)


def expire(*_: object) -> None:
    raise TimeoutError


signal.signal(signal.SIGALRM, expire)
consume(by_wall_clock if BUG == "wall-clock" else by_alarm)
