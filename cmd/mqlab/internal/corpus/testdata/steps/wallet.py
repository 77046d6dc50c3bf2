"""Credits a wallet once for each order. A helper creates the wallet of a new customer."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"])


def ensure_wallet() -> None:
    if not db.execute("SELECT 1 FROM wallets WHERE customer = 'ada'").fetchall():
        db.execute("INSERT INTO wallets VALUES ('ada', 0) ON CONFLICT DO NOTHING")
        if os.environ["BUG"]:
            db.commit()


def handle(order: str) -> None:
    if db.execute("INSERT INTO seen VALUES (%s) ON CONFLICT DO NOTHING", (order,)).rowcount:
        ensure_wallet()
        db.execute("UPDATE wallets SET cents = cents + 500 WHERE customer = 'ada'")
    db.commit()


rabbit.consume(handle)
