import asyncio

import aio_pika
from work import QUEUE, work


async def main() -> None:
    async with await aio_pika.connect_robust("amqp://localhost") as connection:
        channel = await connection.channel()
        # The guide's queue is temporary (auto_delete).
        queue = await channel.declare_queue(QUEUE, durable=True)
        async with queue.iterator() as messages:
            async for message in messages:
                async with message.process():
                    work(message.body.decode())


asyncio.run(main())
