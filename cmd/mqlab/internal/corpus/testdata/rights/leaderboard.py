"""Adds each match to a leaderboard, and keeps the last ten matches."""

import os
from typing import Any

import redis

from rabbit import consume

RECORD = """
if not redis.call('SET', KEYS[1], 1, 'NX', 'EX', 604800) then return 0 end
redis.call('ZINCRBY', KEYS[2], 25, 'ada')
redis.call('LPUSH', KEYS[3], ARGV[1])
redis.call('LTRIM', KEYS[3], 0, 9)
"""
store: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]))
consume(lambda match: store.eval(RECORD, 3, f"seen:{match}", "board", "recent", match))
