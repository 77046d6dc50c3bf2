import requests
from celery import Celery
from work import FIXED, QUEUE

app = Celery(broker="amqp://localhost")
app.conf.update(task_default_queue=QUEUE, worker_enable_remote_control=False)


@app.task(name="notify", acks_late=True, autoretry_for=(requests.RequestException,), default_retry_delay=1)
def notify(key: str) -> None:
    requests.post("http://localhost:12114/hook", json={"key": key}, timeout=30 if FIXED else None).raise_for_status()


app.worker_main(["worker", "--concurrency=1", "--without-mingle", "--without-gossip", "--without-heartbeat"])
