"""Records each order, and adds it to the customer's bill every quarter of an hour."""

import os
import sqlite3
import threading
import time

import rabbit

db = sqlite3.connect("usage.db", timeout=30, check_same_thread=False)
db.executescript("""CREATE TABLE IF NOT EXISTS orders (id PRIMARY KEY, billed DEFAULT 0);
CREATE TABLE IF NOT EXISTS bills (customer PRIMARY KEY, units); INSERT OR IGNORE INTO bills VALUES ('ada', 0);""")
lock = threading.Lock()
pending: list[str] = []


def bill() -> None:
    with lock, db:
        if os.environ["BUG"]:
            count = len(pending)
        else:
            count = db.execute("UPDATE orders SET billed = 1 WHERE NOT billed").rowcount
        db.execute("UPDATE bills SET units = units + ?", (3 * count,))
    pending.clear()


def bill_for_ever() -> None:
    while True:
        time.sleep(15 * 60)
        try:
            bill()
        except sqlite3.Error as error:
            print("next time:", error)


def handle(order: str) -> None:
    with lock, db:
        if db.execute("INSERT OR IGNORE INTO orders (id) VALUES (?)", (order,)).rowcount:
            pending.append(order)


threading.Thread(target=bill_for_ever, daemon=True).start()
rabbit.consume(handle)
