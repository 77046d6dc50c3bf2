"""The state outside the program, and the fault that a run injects."""

from collections import deque
from dataclasses import dataclass, field
from typing import NamedTuple

from .database import Database, Row

CRASH, ERROR, NO_ANSWER, OUTAGE, PAUSE = "a crash before", "an error at", "a lost answer to", "an outage at", "a pause"
OUTAGE_LENGTH = 12  # in requests; more than any generated program makes before it gives up


class Message(NamedTuple):
    order: int
    message_id: str


class Statement(NamedTuple):
    server: str
    text: str
    takes_effect: bool  # others can see it at once, so its answer can get lost afterwards


class Fault(NamedTuple):
    kind: str
    at: int  # an index into World.trace


@dataclass
class World:
    fault: Fault | None = None
    clock: float = 1.8e9
    database: Database = field(default_factory=Database)
    files: dict[str, str] = field(default_factory=dict)
    queue: deque[Message] = field(default_factory=deque)
    dead_letters: list[Message] = field(default_factory=list)
    events: set[tuple[str, str]] = field(default_factory=set)
    calls: dict[object, tuple[str, str]] = field(default_factory=dict)  # by idempotency key
    trace: list[Statement] = field(default_factory=list)
    outage: list[str] = field(default_factory=list)  # has the server once for each request that will fail
    paused: bool = False
    line: int = 0  # where the fault has struck

    def strike(self, statement: Statement) -> str:
        """Records a statement, and returns the kind of fault that it meets, or ""."""
        self.trace.append(statement)
        if self.fault and self.fault.at == len(self.trace) - 1:
            if self.fault.kind == OUTAGE:
                self.outage = [statement.server] * OUTAGE_LENGTH
            return self.fault.kind
        if statement.server in self.outage:
            self.outage.pop()
            return OUTAGE
        return ""

    def state(self) -> dict[str, list[Row]]:
        """Returns the content of each place. Its order does not count."""
        places: dict[str, list[Row]] = {"events": list(self.events), "calls": list(self.calls.values())}
        for (table, _), row in self.database.rows.items():
            places.setdefault(f"table {table}", []).append(row)
        for name, text in self.files.items():
            places[f"file {name}"] = [(line,) for line in text.splitlines()]
        return places

    def is_local(self, place: str) -> bool:
        """A file does not count, because a slow handler's message goes to a second instance, which checks it too."""
        return self.database.local and place.startswith("table")
