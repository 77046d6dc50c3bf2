"""A JetStream consumer with a lease of 1 s, and a thread for each job. "short_lease.py ORDER" publishes an order."""

import asyncio
import sys

import nats
from nats.aio.msg import Msg
from nats.js.api import ConsumerConfig


def book(order: str) -> None:
    with open("ledger.txt", "a") as ledger:
        print(order, file=ledger, flush=True)


async def handle(message: Msg) -> None:
    await asyncio.to_thread(book, message.data.decode())
    await message.ack()


async def main() -> None:
    stream = (await nats.connect("nats://127.0.0.1:4222", max_reconnect_attempts=-1)).jetstream()
    await stream.add_stream(name="orders", subjects=["orders"])
    if sys.argv[1:]:
        await stream.publish("orders", sys.argv[1].encode())
        return
    async with asyncio.TaskGroup() as handlers:
        orders = await stream.subscribe("orders", durable="shop", config=ConsumerConfig(ack_wait=1))
        async for message in orders.messages:
            handlers.create_task(handle(message))


asyncio.run(main())
