"""A job for RQ. Running it twice does no harm."""

from pathlib import Path


def write(order: str) -> None:
    Path("done").mkdir(exist_ok=True)
    Path("done", order).write_text(f"Invoice for {order}\n")
