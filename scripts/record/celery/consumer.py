from celery import Celery
from work import QUEUE, work

app = Celery("consumer", broker="amqp://localhost")
app.conf.task_default_queue = QUEUE


@app.task
def handle(key: str) -> None:
    work(key)
