import asyncio

import aio_pika
from work import QUEUE, work


async def main() -> None:
    async with await aio_pika.connect_robust("amqp://localhost") as connection:
        channel = await connection.channel()
        queue = await channel.declare_queue(QUEUE, durable=True)
        async for message in queue.iterator():
            async with message.process():
                work(message.body.decode())


asyncio.run(main())
