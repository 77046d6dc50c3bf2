"""Defines the task for the worker. As a script, adds a job."""

import sys
from pathlib import Path

from celery import Celery
from work import FIXED


def write(key: str) -> None:
    Path("done", key).write_text("")


app = Celery(broker="redis://127.0.0.1:6379")
settings = {"acks_late": True, "reject_on_worker_lost": True, "autoretry_for": (OSError,)} if FIXED else {}
task = app.task(name="work", **settings)(write)

if __name__ == "__main__":
    task.delay(sys.argv[1])
