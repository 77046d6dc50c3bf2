"""Adds a product to a JSON file and to an index, which it replaces under a lock."""

import fcntl
import json
import os
from pathlib import Path

import rabbit


def replace(path: Path, content: str) -> None:
    draft = path.with_suffix(".tmp")
    with draft.open("w") as file:
        file.write(content)
        file.flush()
        os.fsync(file.fileno())
    draft.replace(path)


def handle(product: str) -> None:
    with open("catalog.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        catalog = Path("catalog.json")
        products = set(json.loads(catalog.read_text())) if catalog.exists() else set()
        replace(catalog, json.dumps(sorted(products | {product})))
        replace(Path("format.txt"), "version 2\n")
        Path("updated").touch()


rabbit.consume(handle)
