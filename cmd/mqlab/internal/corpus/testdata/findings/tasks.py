"""A Celery task on Redis, with the default settings. "tasks.py ORDER" sends it."""

import os
import sys

from celery import Celery

from shop import finish

app = Celery("tasks", broker=f"redis://127.0.0.1:{os.environ['REDIS_PORT']}")


@app.task(name="ship")
def ship(order: str) -> None:
    finish(order)


if __name__ == "__main__":
    ship.delay(sys.argv[1])
