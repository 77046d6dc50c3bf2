"""A Celery task that gets only the UUID of its row."""

import os

from celery import Celery
from sqlalchemy import create_engine

app = Celery("crawler", broker=f"redis://127.0.0.1:{os.environ['REDIS_PORT']}")
app.conf.update(task_acks_late=True, task_reject_on_worker_lost=True, worker_prefetch_multiplier=1)
app.conf.beat_schedule = {"sweep": {"task": "sweep", "schedule": 300}}
engine = create_engine(os.environ["PG"].replace("postgres:", "postgresql+psycopg2:"), pool_pre_ping=True)


@app.task(name="crawl")
def crawl(key: str) -> None:
    with engine.begin() as db:
        name = db.exec_driver_sql("UPDATE crawls SET started = now() WHERE id = %s RETURNING name", (key,)).scalar()
    with engine.begin() as db:
        db.exec_driver_sql("INSERT INTO pages VALUES (%s) ON CONFLICT DO NOTHING", (name,))
    with engine.begin() as db:
        db.exec_driver_sql("UPDATE crawls SET done = true WHERE id = %s", (key,))


@app.task(name="sweep")
def sweep() -> None:
    with engine.begin() as db:
        for (key,) in db.exec_driver_sql("SELECT id FROM crawls WHERE NOT done"):
            crawl.delay(str(key))
