from faststream import FastStream
from faststream.kafka import KafkaBroker
from work import QUEUE, work

broker = KafkaBroker("localhost:9092")
app = FastStream(broker)


@broker.subscriber(QUEUE, group_id=QUEUE)  # The guide has no group.
@broker.publisher("faststream-results")
async def handle(key: str) -> str:
    work(key)
    return f"{key} is done"
