import asyncio

from taskiq import SimpleRetryMiddleware
from taskiq.receiver import Receiver
from taskiq_aio_pika import AioPikaBroker
from work import QUEUE, work

broker = AioPikaBroker("amqp://localhost", queue_name=QUEUE, exchange_name=QUEUE)
broker.is_worker_process = True
broker.add_middlewares(SimpleRetryMiddleware(default_retry_label=True))  # Taskiq also acknowledges a task that raises.
broker.task(task_name="work")(work)
asyncio.run(Receiver(broker, max_async_tasks=10).listen())
