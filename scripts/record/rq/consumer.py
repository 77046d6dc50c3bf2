"""Defines the job for the worker. As a script, adds a job."""

import sys
from pathlib import Path

from redis import Redis
from rq import Queue, Retry
from work import FIXED


def write(key: str) -> None:
    Path("done", key).write_text("")


if __name__ == "__main__":
    Queue(connection=Redis()).enqueue("consumer.write", sys.argv[1], retry=Retry(max=3) if FIXED else None)
