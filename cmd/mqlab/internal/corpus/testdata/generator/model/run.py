"""Sends rounds of messages to the program, restarts it whenever it ends, and compares what it leaves."""

from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from types import CodeType

from .database import Row
from .libraries import run_program
from .process import MAX_STATEMENTS, Process
from .world import ERROR, NO_ANSWER, OUTAGE, Fault, Message, World

BETWEEN_ROUNDS = 3600  # seconds; a time that a round has failed to set is off by this much
TOLERANCE = 60  # seconds; no fault delays a write for longer


class Run:
    def __init__(self, code: CodeType, fault: Fault | None, instances: int) -> None:
        self.world, self.main = World(fault), partial(run_program, code)
        self.processes = [Process(self.world, self.main) for _ in range(instances)]
        self.settle()

    def settle(self) -> None:
        """Runs the instances until each of them waits."""
        while len(self.world.trace) <= MAX_STATEMENTS:
            process = next((process for process in self.processes if process.ready()), None)
            if not process:
                return
            process.resume()
            if process.ended:
                self.world.clock += 1
                self.processes[self.processes.index(process)] = Process(self.world, self.main)

    def send(self, messages: list[Message], at_once: bool) -> None:
        """Sends a round. If the first instance pauses, the second gets the next message and runs as far as it can."""
        world = self.world
        world.clock += BETWEEN_ROUNDS
        for message in messages:
            world.queue.append(message)
            if not at_once:
                self.settle()
        world.paused = False
        self.settle()
        world.outage = []
        if world.fault and world.fault.kind in (ERROR, NO_ANSWER, OUTAGE):
            # A dead letter is allowed after an error, if sending it again completes the work.
            world.queue += world.dead_letters
            world.dead_letters = []
            self.settle()

    def stuck(self) -> bool:
        return bool(self.world.queue) or any(process.unacked for process in self.processes)


@contextmanager
def started(code: CodeType, fault: Fault | None = None, instances: int = 1) -> Iterator[Run]:
    run = Run(code, fault, instances)
    try:
        yield run
    finally:
        for process in run.processes:
            process.kill()


def same(a: Row, b: Row) -> bool:
    """Reports whether two rows are equal. Each float is a time."""
    return all(abs(x - y) <= TOLERANCE if isinstance(x, float) else x == y for x, y in zip(a, b, strict=True))


def differences(expected: dict[str, list[Row]], found: dict[str, list[Row]]) -> Iterator[tuple[str, str]]:
    """Yields each place that differs, with the difference."""
    for place in sorted(expected.keys() | found.keys()):
        want, have = sorted(expected.get(place, [])), sorted(found.get(place, []))
        if len(want) != len(have) or not all(map(same, want, have)):
            yield place, f"{place} has {have} instead of {want}"
