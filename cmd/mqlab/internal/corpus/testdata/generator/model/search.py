"""Tries each fault at each statement, and returns the first that does harm."""

from collections.abc import Iterator
from types import CodeType

from .process import FILE
from .run import differences, started
from .world import CRASH, ERROR, NO_ANSWER, OUTAGE, PAUSE, Fault, Message

Script = list[list[int]]  # rounds of orders; an order that comes again is a resend

# The last round has the first message of a customer, a later one, or a backlog.
FAULTS: list[Script] = [[[1]], [[1], [2]], [[1, 2]], [[1], [2, 3]]]
RESENDS: list[Script] = [[[1, 1, 2]], [[1], [1, 2]], [[1], [2, 1, 3]], [[1], [2, 1]]]
# The last round has a message for each instance.
RACES: list[Script] = [[[1, 2]], [[1, 1]], [[1], [2, 3]], [[1], [2, 2]]]


class Experiment:
    """Compares the runs of a script with a reference, in which each order comes once and alone."""

    def __init__(self, code: CodeType, script: Script, instances: int = 1, new_ids: bool = False) -> None:
        self.code, self.script, self.instances, self.new_ids = code, script, instances, new_ids
        self.expected = []
        sent: set[int] = set()
        with started(code) as run:
            for orders in script:
                new = sorted(set(orders) - sent)
                run.send([Message(order, str(order)) for order in new], at_once=False)
                sent.update(new)
                self.expected.append(run.world.state())
            self.uncommitted = run.world.database.uncommitted()

    def messages(self) -> Iterator[list[Message]]:
        sent: list[int] = []
        for orders in self.script:
            messages = []
            for order in orders:
                messages.append(Message(order, str(order) + "+" * sent.count(order) * self.new_ids))
                sent.append(order)
            yield messages

    def harm(self, fault: Fault | None = None) -> str:
        """Describes the harm of a fault, or returns "". It looks after each round, before the next can repair it."""
        with started(self.code, fault, self.instances) as run:
            world = run.world
            for messages, expected in zip(self.messages(), self.expected, strict=True):
                run.send(messages, at_once=self.instances == 1)
                found = ["a message is never acknowledged"] if run.stuck() else []
                for place, text in differences(expected, world.state()):
                    if self.instances == 1 or not world.is_local(place):
                        found.append(text)
                if found:
                    break
        if not found:
            return ""
        cause = "a resend with a new ID" if self.new_ids else "no fault"
        if fault:
            kind = "a second instance while the first waits before" if fault.kind == PAUSE else fault.kind
            cause = f'{kind} "{world.trace[fault.at].text}" ({FILE}:{world.line})'
        return f"with the orders {self.script} and {cause}: {'; '.join(found)}"

    def faults(self, *kinds: str) -> Iterator[Fault]:
        """Yields the faults at each statement of the last round."""
        with started(self.code, None, self.instances) as run:
            for messages in self.messages():
                first = len(run.world.trace)
                run.send(messages, at_once=self.instances == 1)
        for kind in kinds:
            for at, statement in enumerate(run.world.trace[first:], first):
                if kind != NO_ANSWER or statement.takes_effect:
                    yield Fault(kind, at)


def harms(code: CodeType) -> Iterator[str]:
    for script in FAULTS:
        experiment = Experiment(code, script)
        for table in experiment.uncommitted:
            yield f"with the orders {script} and no fault: a write to {table} is never committed"
        yield experiment.harm()
        yield from map(experiment.harm, experiment.faults(CRASH, ERROR, NO_ANSWER, OUTAGE))
    for script in RESENDS:
        for new_ids in False, True:
            yield Experiment(code, script, new_ids=new_ids).harm()
    for script in RACES:
        experiment = Experiment(code, script, instances=2)
        yield from map(experiment.harm, experiment.faults(PAUSE))


def counterexample(source: str) -> str:
    """Describes a run in which the program loses or repeats work, or returns "" if the program is right."""
    return next(filter(None, harms(compile(source, FILE, "exec"))), "")
