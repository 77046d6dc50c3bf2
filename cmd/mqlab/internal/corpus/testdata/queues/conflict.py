"""Inserts under a unique key, and does not catch the conflict."""

from rabbit import consume
from shop import database

db = database("orders (id PRIMARY KEY)", autocommit=True)
consume(lambda order: db.execute("INSERT INTO orders VALUES (?)", [order]))
