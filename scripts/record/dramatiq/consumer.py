import sys

import dramatiq
from work import QUEUE, work


@dramatiq.actor(queue_name=QUEUE)
def handle(key: str) -> None:
    work(key)


if __name__ == "__main__":
    handle.send(sys.argv[1])
