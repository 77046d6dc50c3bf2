from celery import Celery
from work import FIXED, QUEUE, work

app = Celery(broker="amqp://localhost")
app.conf.update(task_default_queue=QUEUE, worker_enable_remote_control=False)
retry = {"autoretry_for": (OSError,), "default_retry_delay": 1}  # Celery also acknowledges a task that raises.
app.task(name="work", acks_late=True, reject_on_worker_lost=FIXED, **retry)(work)
app.worker_main(["worker", "--concurrency=1", "--without-mingle", "--without-gossip", "--without-heartbeat"])
