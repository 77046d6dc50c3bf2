import asyncio

from aiokafka import AIOKafkaConsumer
from work import QUEUE, work


async def main() -> None:
    consumer = AIOKafkaConsumer(QUEUE, group_id=QUEUE)
    await consumer.start()
    try:
        async for message in consumer:
            work(message.value.decode())
    finally:
        await consumer.stop()


asyncio.run(main())
