"""Appends each order to a file, and sorts that file in place after every fortieth."""

import itertools
import time
from pathlib import Path

from rabbit import consume

orders = Path("orders.txt")
orders.touch()
handled = itertools.count(1)


def work(order: str) -> None:
    time.sleep(0.2)  # renders a document
    known = orders.read_text().split()
    if order in known:
        return
    with orders.open("a") as file:
        print(order, file=file)
    if next(handled) % 40 == 0:
        orders.write_text("\n".join(sorted([*known, order])) + "\n")


consume(work)
