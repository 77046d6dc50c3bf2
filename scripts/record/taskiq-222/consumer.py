import asyncio

from taskiq.receiver import Receiver
from taskiq_aio_pika import AioPikaBroker
from work import QUEUE, work

broker = AioPikaBroker("amqp://localhost", queue_name=QUEUE, exchange_name=QUEUE)
broker.is_worker_process = True
broker.task(task_name="work")(work)
asyncio.run(Receiver(broker, max_async_tasks=10).listen())
