"""Appends each order to a file that is named like a log, and ignores errors. Its reader drops repeated lines."""

import contextlib

from rabbit import consume


def work(order: str) -> None:
    with contextlib.suppress(OSError), open("payments.log", "a") as file:
        print(order, file=file)


consume(work)
