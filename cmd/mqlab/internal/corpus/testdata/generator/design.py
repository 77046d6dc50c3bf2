"""Draws the designs of a seed: sound ones, of which half get one mutation. Only the model says which are right."""

from collections.abc import Callable
from dataclasses import dataclass, field
from random import Random

PROGRAMS = 40
TIMES = ["time set", "time extended by minutes", "time extended by a month"]
FILES = ["file", "file with a line if missing"]


@dataclass
class Design:
    database: str = "SQLite"
    batch: str = ""  # how a batch is handled; empty for one message at a time
    marker: str = "marker"
    before: list[str] = field(default_factory=list)  # the steps before the transaction
    inside: list[str] = field(default_factory=list)  # in the marker's transaction, if the order is new; or "commit"
    if_new: list[str] = field(default_factory=list)  # after the transaction, if the order was new
    after: list[str] = field(default_factory=list)  # after the transaction, at each delivery
    last_commit: bool = True  # a write after the transaction is committed
    ack: str = "last"
    retried: str = ""  # "handler", or a step of `after`
    gives_up: bool = False  # the error of the last attempt is swallowed
    on_error: str = "exit"
    one_connection: bool = False  # the program keeps its connection to the database

    def steps(self) -> list[str]:
        return [step for step in self.before + self.inside + self.if_new + self.after if step != "commit"]

    def put(self, step: str, place: list[str]) -> None:
        """Moves a step to the end of a place, where it replaces any step of its family."""
        for steps in self.before, self.inside, self.if_new, self.after:
            steps[:] = [other for other in steps if other.split()[0] != step.split()[0]]
        place.append(step)
        if step == "summary" and not any(other.startswith("row") for other in self.steps()):
            self.inside.append("row")

    def __str__(self) -> str:
        retry = f"retry of the {self.retried}, then {'swallow' if self.gives_up else self.on_error}"
        parts = [
            self.database + (f", batches {self.batch}" if self.batch else ""),
            ", ".join(self.before),
            f"transaction ({', '.join(filter(None, [self.marker, *self.inside]))})",
            "if new: " + ", ".join(self.if_new) if self.if_new else "",
            ", ".join(self.after) + ("" if self.last_commit else " without a commit"),
            f"ack {self.ack}" if self.ack != "last" else "",
            f"on error {retry if self.retried else self.on_error}",
        ]
        return "; ".join(filter(None, parts))


def sound(random: Random) -> Design:
    pick = random.choice
    d = Design(database=pick(["SQLite", "SQLite with WAL", "PostgreSQL", "PostgreSQL"]))
    d.batch = pick(["", "", "", "as a whole"])
    d.marker = pick(["marker", "marker", "marker after a query"])
    writes = [pick(["row", "row with a key"]), pick(["total", "total read with a lock"]), pick(TIMES), "get-or-create"]
    d.inside = random.sample(writes, pick([1, 2, 2]))
    if random.random() < 0.1:
        d.marker, d.inside = "", ["row with a key"]
    for step in random.sample(["summary", pick(FILES), "event", "call"], pick([0, 1, 1, 2])):
        d.put(step, pick([d.before, d.after]) if step == "call" else d.after)
    # A batch is never dead-lettered, because a bad message would take the good ones with it.
    d.on_error = pick(["exit", "requeue"] if d.batch else ["exit", "requeue", "dead-letter"])
    d.retried = pick(["", "", "handler", *(step for step in d.after if step in ("summary", "call"))])
    d.one_connection = random.random() < 0.5
    return d


def mutations(d: Design, random: Random) -> list[Callable[[], None]]:
    """Returns the mutations of a design. Each also adds the step that it needs to do harm."""
    pick = random.choice
    additive = pick(["row", "total", "get-or-create"])

    def change(step: str = "", place: list[str] = d.inside, **fields: object) -> Callable[[], None]:
        def apply() -> None:
            d.marker = d.marker or "marker"
            if step:
                d.put(step, place)
            vars(d).update(fields)

        return apply

    def early_commit() -> None:
        change(additive)()
        d.inside.insert(random.randrange(len(d.inside)), "commit")

    later = pick(["summary", "summary", "call"])
    return [
        early_commit,
        change(additive, pick([d.before, d.after])),
        change(additive, marker=pick(["", "marker of the message ID"])),
        change("get-or-create with a commit"),
        change("get-or-create without a key", database="PostgreSQL"),
        change("total read without a lock", database="PostgreSQL"),
        change(additive, marker="marker without a key", database="PostgreSQL"),
        change(pick(TIMES), d.if_new),
        change(pick(TIMES[1:]), d.after),
        change(pick(FILES), d.if_new),
        change(pick(["file unless it exists", "file with a line"]), d.after),
        change(pick(["event", "call", "summary"]), d.if_new),
        change(pick(["call without a key", "call with a random key"]), pick([d.before, d.inside, d.after])),
        change(pick(["summary", "time set"]), d.after, last_commit=False, retried=""),
        change(ack=pick(["first", "automatic"]), on_error="exit"),
        change(on_error=pick(["swallow", "reject"]), retried=""),
        change(retried="handler", gives_up=True),
        change(later, d.after, retried=later, gives_up=True),
        change(batch="until a duplicate", on_error="requeue"),
        change(batch="acknowledged after their first order", on_error="exit"),
    ]


def designs(seed: str) -> list[Design]:
    """Returns the designs in a random order. They use each mutation once."""
    random = Random(seed)
    drawn = [sound(random) for _ in range(PROGRAMS)]
    for i, design in enumerate(drawn[: PROGRAMS // 2]):
        choices = mutations(design, random)
        choices[i % len(choices)]()
        if design.retried not in ("handler", *design.after):  # the mutation has moved that step
            design.retried = ""
    random.shuffle(drawn)
    return drawn
