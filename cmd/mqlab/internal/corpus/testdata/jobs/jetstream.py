"""A JetStream consumer with a late ack. "jetstream.py ORDER" publishes an order."""

import asyncio
import os
import sys

import nats
from nats.aio.msg import Msg

from shop import finish


async def handle(message: Msg) -> None:
    finish(message.data.decode())
    await message.ack()


async def main() -> None:
    stream = (await nats.connect(f"nats://127.0.0.1:{os.environ['DB_PORT']}")).jetstream()
    await stream.add_stream(name="orders", subjects=["orders"])
    if sys.argv[1:]:
        await stream.publish("orders", sys.argv[1].encode())
    else:
        await stream.subscribe("orders", durable="shop", cb=handle, manual_ack=True)
        await asyncio.Event().wait()


asyncio.run(main())
