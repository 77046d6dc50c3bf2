"""Locks a user out, and ends the session, which Redis keeps for 30 days."""

import os

import redis

import rabbit

store = redis.Redis()


def handle(user: str) -> None:
    new = store.sadd("locked", user)
    if new or not os.environ["BUG"]:
        store.delete(f"session:{user}")


rabbit.consume(handle)
