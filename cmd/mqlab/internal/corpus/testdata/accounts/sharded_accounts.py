"""Credits an account that lies in one of two tables, without a duplicate check."""

from rabbit import consume
from shop import database

db = database("accounts_a (id PRIMARY KEY, balance)", "accounts_b (id PRIMARY KEY, balance)", autocommit=True)


def credit(account: str) -> None:
    shard = "accounts_" + "ab"[int(account[-1]) % 2]
    db.execute(f"INSERT INTO {shard} VALUES (?, 5) ON CONFLICT DO UPDATE SET balance = balance + 5", [account])


consume(credit)
