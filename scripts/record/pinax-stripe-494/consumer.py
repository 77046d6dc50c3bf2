import stripe
from celery import Celery
from work import FIXED, QUEUE, work

stripe.api_base = "http://localhost:12111"  # mqlab's mock
stripe.api_key = "dummy"
app = Celery(broker="amqp://localhost")
app.conf.update(task_default_queue=QUEUE, worker_enable_remote_control=False)


@app.task(
    name="charge",
    acks_late=True,
    reject_on_worker_lost=True,
    autoretry_for=(Exception,),
    default_retry_delay=1,
    max_retries=None,
)
def charge(key: str) -> None:
    # Without a key, the client makes a random key for each call.
    stripe.Charge.create(amount=100, currency="eur", description=key, idempotency_key=key if FIXED else None)
    work(key)


app.worker_main(["worker", "--concurrency=1", "--without-mingle", "--without-gossip", "--without-heartbeat"])
