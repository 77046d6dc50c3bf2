"""Starts a trial of 14 days, which lasts for as long as its key exists."""

import os

import redis

import rabbit

store = redis.Redis()
FORTNIGHT = 14 * 86400


def handle(user: str) -> None:
    if not os.environ["BUG"]:
        store.set(f"trial:{user}", "pro", nx=True, ex=FORTNIGHT)
    elif store.setnx(f"trial:{user}", "pro"):
        store.expire(f"trial:{user}", FORTNIGHT)


rabbit.consume(handle)
