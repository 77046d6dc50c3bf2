"""Credits a wallet. One script checks for a duplicate and adds the amount."""

import os

import redis

import rabbit

SECONDS = 30 if os.environ["BUG"] else 30 * 86400
credit = redis.Redis().register_script("""
if not redis.call('SET', KEYS[1], 1, 'NX', 'EX', ARGV[1]) then return 0 end
return redis.call('HINCRBY', KEYS[2], 'ada', 500)""")

rabbit.consume(lambda order: credit([f"seen:{order}", "wallets"], [SECONDS]))
