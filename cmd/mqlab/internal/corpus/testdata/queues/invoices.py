"""A Celery task with a late ack. "invoices.py ORDER" sends the task."""

import contextlib
import os
import sqlite3
import sys
import time

from celery import Celery

from shop import database

app = Celery("invoices", broker=os.environ["AMQP"])
app.conf.update(task_ignore_result=True, task_acks_late=True, worker_prefetch_multiplier=1)
# Otherwise Celery acknowledges the task of a pool process that has died, which a warm shutdown can cause too.
app.conf.task_reject_on_worker_lost = True


@app.task(name="invoice", autoretry_for=(sqlite3.Error,), default_retry_delay=1, max_retries=None)
def invoice(order: str) -> None:
    time.sleep(0.1)  # renders a document
    with contextlib.closing(database("orders (id PRIMARY KEY)")) as db, db:
        db.execute("INSERT OR IGNORE INTO orders VALUES (?)", [order])


if __name__ == "__main__":
    invoice.delay(sys.argv[1])
