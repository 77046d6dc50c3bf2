"""Counts the orders in Redis, with asyncio. A script sets the marker and the count together."""

import asyncio
import json
import os

import aio_pika
from redis.asyncio import Redis

COUNT_ONCE = "if redis.call('SADD', KEYS[1], ARGV[1]) == 1 then redis.call('INCR', KEYS[2]) end"


async def main() -> None:
    count_once = Redis().register_script(COUNT_ONCE)
    connection = await aio_pika.connect(os.environ["AMQP"])
    channel = await connection.channel()
    await channel.set_qos(prefetch_count=4)
    queue = await channel.declare_queue("orders", durable=True)
    async for message in queue.iterator():
        try:
            order = json.loads(message.body)["id"]
        except ValueError:
            await message.reject()
        else:
            await count_once(keys=["orders", "seats"], args=[order])
            await message.ack()


asyncio.run(main())
