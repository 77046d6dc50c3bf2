"""Runs an instance of the program in a thread. Only one thread runs at a time, so each run is deterministic."""

import sys
import threading
import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from .database import DatabaseError, Transaction
from .world import CRASH, ERROR, NO_ANSWER, OUTAGE, PAUSE, Message, Statement, World

FILE = "consumer.py"
MAX_STATEMENTS = 2000  # a program that makes more is stuck


class Killed(BaseException):
    pass


class BrokerError(Exception):
    pass


class Process:
    def __init__(self, world: World, main: Callable[["Process"], None]) -> None:
        self.world = world
        self.unacked: dict[int, Message] = {}
        self.transactions: list[Transaction] = []
        self.ready: Callable[[], object] = lambda: True
        self.ended = False
        self.bug: Exception | None = None
        self.turn, self.done = threading.Lock(), threading.Lock()
        self.turn.acquire()
        self.done.acquire()
        threading.Thread(target=self.run, args=[main], daemon=True).start()

    def run(self, main: Callable[["Process"], None]) -> None:
        self.turn.acquire()
        try:
            main(self)
        except (Killed, DatabaseError, BrokerError, OSError):
            pass
        except Exception as error:
            self.bug = error
        self.end()
        self.done.release()

    def end(self) -> None:
        self.ended = True
        self.world.queue.extendleft(reversed(self.unacked.values()))
        self.unacked.clear()
        for transaction in self.transactions:
            self.world.database.end(transaction, commit=False)

    def resume(self) -> None:
        """Lets the program run until it waits or ends. A mistake in the program or in a fake is no verdict."""
        self.turn.release()
        self.done.acquire()
        if self.bug:
            raise self.bug

    def kill(self) -> None:
        if not self.ended:
            self.end()
            self.resume()

    def wait(self, ready: Callable[[], object]) -> None:
        self.ready = ready
        self.done.release()
        self.turn.acquire()
        if self.ended:
            raise Killed

    @contextmanager
    def statement(self, server: str, text: str, error: type[Exception], takes_effect: bool = False) -> Iterator[None]:
        """Surrounds each request of the program, and injects the fault."""
        world = self.world
        if self.ended or len(world.trace) > MAX_STATEMENTS:
            raise Killed
        fault = world.strike(Statement(server, text, takes_effect))
        if fault and not world.line:
            world.line = next(n for f, n in traceback.walk_stack(sys._getframe()) if f.f_code.co_filename == FILE)
        if fault == CRASH:
            self.end()
            raise Killed
        if fault == PAUSE:
            world.paused = True
            self.wait(lambda: not world.paused)
        if fault in (ERROR, OUTAGE):
            raise error(fault)
        yield
        if fault == NO_ANSWER:
            raise error(fault)
