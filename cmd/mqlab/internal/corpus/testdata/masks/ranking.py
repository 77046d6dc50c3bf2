"""Stores a score, and refreshes the materialized view of the ranking."""

import os

import psycopg

import rabbit

db = psycopg.connect(os.environ["PG"], autocommit=True)


def handle(game: str) -> None:
    new = db.execute("INSERT INTO scores VALUES (%s, 'ann', 30) ON CONFLICT DO NOTHING", (game,)).rowcount
    if new or not os.environ["BUG"]:
        db.execute("REFRESH MATERIALIZED VIEW ranking")


rabbit.consume(handle)
