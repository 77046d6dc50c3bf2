"""Stores a payment, and changes the customer's plan. WORK says how."""

import os
import sqlite3
import time

import rabbit

db = sqlite3.connect("plans.db", timeout=30)
db.executescript("""CREATE TABLE IF NOT EXISTS payments (id PRIMARY KEY);
CREATE TABLE IF NOT EXISTS plans (customer PRIMARY KEY, paid_until); INSERT OR IGNORE INTO plans VALUES ('ada', 0);
CREATE TABLE IF NOT EXISTS meters (id PRIMARY KEY, paid_until);""")


def renew(order: str) -> None:
    with db:
        if db.execute("INSERT OR IGNORE INTO payments VALUES (?)", (order,)).rowcount:
            if os.environ["BUG"]:
                db.commit()
            db.execute("UPDATE plans SET paid_until = ?", (time.time() + 30 * 86400,))


def park(order: str) -> None:
    again = "DO UPDATE SET paid_until = paid_until + 300" if os.environ["BUG"] else "DO NOTHING"
    with db:
        db.execute(f"INSERT INTO meters VALUES (?, ?) ON CONFLICT {again}", (order, int(time.time()) + 300))


rabbit.consume({"renew": renew, "park": park}[os.environ["WORK"]])
