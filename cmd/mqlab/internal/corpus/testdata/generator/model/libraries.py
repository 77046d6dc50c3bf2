"""The fakes that a program imports instead of its libraries. They have only what the generator uses."""

import builtins
import itertools
from collections.abc import Iterator, Sequence
from contextlib import nullcontext
from types import CodeType
from types import SimpleNamespace as Fake
from typing import Any

from .database import DatabaseError, Result, Transaction
from .process import BrokerError, Process

MESSAGE = '{"id": "order-{n}", "customer": "ada", "amount": 100}'
HARMLESS = ("contextlib", "json", "uuid")  # these modules are real


class Connection:
    """Like sqlite3 and psycopg, it begins a transaction by itself."""

    def __init__(self, process: Process, local: bool) -> None:
        self.process, self.database, self.own = process, process.world.database, Transaction()
        self.database.local, self.aborted = local, False
        process.transactions.append(self.own)
        if not local:
            with process.statement("database", "connect", DatabaseError):
                pass

    def execute(self, sql: str, values: Sequence[object] = ()) -> Result:
        try:
            with self.process.statement("database", sql, DatabaseError):
                if self.aborted:
                    raise DatabaseError("the transaction is aborted")
                while isinstance(result := self.database.execute(self.own, sql, tuple(values)), Transaction):
                    self.process.wait(lambda: result not in self.database.open)  # noqa: B023
                return result
        except DatabaseError:
            self.aborted = not self.database.local
            raise

    def commit(self) -> None:
        try:
            with self.process.statement("database", "COMMIT", DatabaseError, takes_effect=True):
                self.database.end(self.own, commit=not self.aborted)
        finally:
            self.close()

    def close(self) -> None:
        self.database.end(self.own, commit=False)
        self.aborted = False


class Channel:
    """Every publish is confirmed, and every queue is durable."""

    def __init__(self, process: Process) -> None:
        self.process, self.world, self.keeps_rejected = process, process.world, False
        self.basic_qos = self.confirm_delivery = ignore

    def queue_declare(self, _name: str, durable: bool, arguments: Sequence[str] = ()) -> None:
        self.keeps_rejected |= "x-dead-letter-exchange" in arguments

    def consume(self, _queue: str, auto_ack: bool = False, inactivity_timeout: float = 0) -> Iterator[Any]:
        queue = self.world.queue
        for tag in itertools.count(1):
            if not queue and inactivity_timeout:
                yield None, None, None
            if not queue:
                self.process.wait(lambda: queue)
            message = queue.popleft()
            if not auto_ack:
                self.process.unacked[tag] = message
            body = MESSAGE.replace("{n}", str(message.order))
            yield Fake(delivery_tag=tag), Fake(message_id=message.message_id), body.encode()

    def basic_publish(self, _exchange: str, queue: str, body: str, _properties: object, mandatory: bool) -> None:
        with self.process.statement("broker", "publish", BrokerError, takes_effect=True):
            self.world.events.add((queue, body))

    def basic_ack(self, tag: int, multiple: bool = False) -> None:
        with self.process.statement("broker", "ack", BrokerError, takes_effect=True):
            self.take(tag, multiple)

    def basic_nack(self, tag: int, multiple: bool = False, requeue: bool = True) -> None:
        with self.process.statement("broker", "nack", BrokerError, takes_effect=True):
            messages = self.take(tag, multiple)
            if requeue:
                self.world.queue.extendleft(reversed(messages))
            elif self.keeps_rejected:
                self.world.dead_letters += messages

    def take(self, tag: int, multiple: bool) -> list[Any]:
        unacked = self.process.unacked
        return [unacked.pop(each) for each in ([each for each in unacked if each <= tag] if multiple else [tag])]


class File:
    """Stands for a Path, and for the file that it opens."""

    def __init__(self, process: Process, name: str) -> None:
        self.process, self.files, self.name = process, process.world.files, name
        self.appends = False

    def exists(self) -> bool:
        return self.name in self.files

    def read_text(self) -> str:
        with self.process.statement("disk", f"read {self.name}", OSError):
            return self.files[self.name]

    def open(self, mode: str) -> nullcontext["File"]:
        with self.process.statement("disk", f"open {self.name}", OSError):
            self.appends = mode == "a"
            self.files[self.name] = self.files.get(self.name, "") if self.appends else ""
        return nullcontext(self)

    def write(self, text: str) -> None:
        with self.process.statement("disk", f"write {self.name}", OSError):
            self.files[self.name] = self.files[self.name] + text if self.appends else text

    def write_text(self, text: str) -> None:
        with self.open("w"):
            self.write(text)


def ignore(*_arguments: object, **_options: object) -> None:
    pass


def run_program(code: CodeType, process: Process) -> None:
    world = process.world

    def sleep(seconds: float) -> None:
        world.clock += seconds

    def urlopen(request: tuple[str, bytes, dict[str, str]], timeout: float) -> Fake:
        url, body, headers = request
        with process.statement("provider", f"POST {url}", OSError, takes_effect=True):
            world.calls.setdefault(headers.get("Idempotency-Key", object()), (url, body.decode()))
        return Fake(close=ignore)

    broker = Fake(channel=lambda: Channel(process))
    modules = {
        **{name: __import__(name) for name in HARMLESS},
        "logging": Fake(warning=ignore),
        "os": Fake(environ={"AMQP": ""}),
        "pathlib": Fake(Path=lambda name: File(process, name)),
        "pika": Fake(BlockingConnection=lambda _: broker, URLParameters=ignore, BasicProperties=ignore),
        "psycopg": Fake(connect=lambda _: Connection(process, local=False), Error=DatabaseError),
        "sqlite3": Fake(connect=lambda _: Connection(process, local=True), Error=DatabaseError),
        "time": Fake(time=lambda: world.clock, sleep=sleep),
        "urllib.request": Fake(urlopen=urlopen, Request=lambda url, body, headers=(): (url, body, dict(headers))),
    }
    exec(code, {"__builtins__": vars(builtins) | {"__import__": lambda name, *_: modules[name]}})
