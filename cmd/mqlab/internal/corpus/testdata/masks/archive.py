"""Adds each event to the compressed archive of the year."""

import fcntl
import gzip
import os
import time
from pathlib import Path

import rabbit

archive = Path(f"events-{time.strftime('%Y')}.jsonl.gz")


def handle(event: str) -> None:
    line = f'{{"id": "{event}"}}\n'.encode()
    with archive.open("ab", buffering=0) as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        if os.environ["BUG"] or line not in gzip.decompress(archive.read_bytes()):
            file.write(gzip.compress(line))


rabbit.consume(handle)
