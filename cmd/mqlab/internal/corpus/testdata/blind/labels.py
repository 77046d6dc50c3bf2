"""Stores the labels of each order. The update for a known order drops the last label."""

from rabbit import consume
from shop import database

UPSERT = "INSERT INTO labels VALUES (?, 'keep dry, fragile') ON CONFLICT DO UPDATE SET list = 'keep dry'"
db = database("labels (id PRIMARY KEY, list)", autocommit=True)
consume(lambda order: db.execute(UPSERT, [order]))
