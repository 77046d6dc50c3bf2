"""Finds the truth about a consumer by brute force. It knows only the source, and shares no code with mqlab.

The program runs unchanged against fake libraries, once for each fault at each of its statements. Each run must leave
what the same orders leave if they come one by one without a fault. The exceptions are those of mqlab's manual:
an event may be repeated, calls with one idempotency key count once, a message may become a dead letter after an
error, and a race of two instances in SQLite is only a condition.
"""

from .libraries import MESSAGE
from .process import FILE
from .search import counterexample

__all__ = ["FILE", "MESSAGE", "counterexample"]
