"""A JetStream consumer that has turned automatic acks off. "no_ack.py ORDER" publishes an order."""

import asyncio
import sys

import nats
from nats.aio.msg import Msg

from shop import BUG, finish


async def handle(message: Msg) -> None:
    finish(message.data.decode())
    if not BUG:
        await message.ack()


async def main() -> None:
    stream = (await nats.connect("nats://127.0.0.1:4222", max_reconnect_attempts=-1)).jetstream()
    await stream.add_stream(name="orders", subjects=["orders"])
    if sys.argv[1:]:
        await stream.publish("orders", sys.argv[1].encode())
    else:
        await stream.subscribe("orders", durable="shop", cb=handle, manual_ack=True)
        await asyncio.Event().wait()


asyncio.run(main())
