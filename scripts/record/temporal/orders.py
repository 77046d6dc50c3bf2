"""The worker of a workflow with two idempotent activities."""

import asyncio
from datetime import timedelta
from pathlib import Path

from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import Worker


@activity.defn
async def create(path: str) -> None:
    Path(path).write_text("")


@workflow.defn(sandboxed=False)
class Order:
    @workflow.run
    async def run(self, order: str) -> None:
        for folder in ("done", "shipped"):
            await workflow.execute_activity(create, f"{folder}/{order}", start_to_close_timeout=timedelta(seconds=30))


async def main() -> None:
    client = await Client.connect("127.0.0.1:7233")
    await Worker(client, task_queue="orders", workflows=[Order], activities=[create]).run()


asyncio.run(main())
