"""Starts a task for each message inside process(), which acknowledges at the end of its block."""

import asyncio
import json
import os

import aio_pika

from shop import finish


async def work(body: bytes) -> None:
    await asyncio.sleep(0.03)
    finish(json.loads(body)["id"])


async def main() -> None:
    connection = await aio_pika.connect_robust(os.environ["AMQP"])
    channel = await connection.channel()
    await channel.set_qos(prefetch_count=50)
    queue = await channel.declare_queue("orders", durable=True)
    tasks = []
    async with queue.iterator() as messages:
        async for message in messages:
            async with message.process():
                tasks.append(asyncio.create_task(work(message.body)))


asyncio.run(main())
