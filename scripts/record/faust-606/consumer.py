import asyncio

import faust
from work import FIXED, QUEUE

app = faust.App(
    QUEUE,
    broker="kafka://localhost:9092",
    value_serializer="raw",
    topic_disable_leader=True,
    broker_commit_interval=0.5,  # shortens the test
)


def work(key: str) -> None:
    """Take no lock, unlike the shared handler, so that messages can overtake each other."""
    with open("done.txt", "a+") as done:
        done.seek(0)
        if key not in done.read().split():
            done.write(key + "\n")


@app.agent(app.topic(QUEUE), concurrency=1 if FIXED else 2)
async def handle(stream: faust.StreamT[bytes]) -> None:
    async for key in stream:
        try:
            await asyncio.to_thread(work, key.decode())
        except OSError:  # Faust also acknowledges a message whose agent raises.
            await asyncio.to_thread(work, key.decode())


app.main()
