"""Runs the worker. With an argument, creates the stream or adds a job."""

import asyncio
import contextlib
import sys
from pathlib import Path

import nats


async def main(arguments: list[str]) -> None:
    stream = (await nats.connect("nats://127.0.0.1:4222")).jetstream()
    if arguments == ["create"]:
        await stream.add_stream(name="tasks", subjects=["tasks"])
    elif arguments:
        await stream.publish("tasks", arguments[0].encode())
    else:
        subscription = await stream.pull_subscribe("tasks", durable="workers")
        while True:
            with contextlib.suppress(asyncio.TimeoutError):
                for message in await subscription.fetch():
                    Path("done", message.data.decode()).write_text("")
                    await message.ack()


asyncio.run(main(sys.argv[1:]))
