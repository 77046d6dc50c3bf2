"""An order saga. "saga.py ROLE" runs api, orders, payments, shipping or relay; "all" forks them as a pod would.

POST /orders -> charge -> ship -> completed. If shipping declines, the charge is refunded and the order is cancelled.
Each service has its own tables, an inbox and the outbox. As in production, there are a pool with pre-ping, delay
queues, dead letters, JSON logs and StatsD.
"""

import json
import logging
import os
import signal
import socket
import sys
import time
import urllib.request
import uuid
from typing import Any

import flask
import pika
import waitress
from sqlalchemy import create_engine, select, text
from sqlalchemy.dialects.postgresql import insert
from sqlalchemy.orm import DeclarativeBase, Mapped, Session, mapped_column, sessionmaker

Message = dict[str, str]

BUG = os.environ.get("BUG")
engine = create_engine(os.environ["PG"].replace("postgres:", "postgresql+psycopg:"), pool_size=3, pool_pre_ping=True)
sessions = sessionmaker(engine)
log = logging.getLogger("saga")
statsd = socket.socket(type=socket.SOCK_DGRAM)


class Base(DeclarativeBase):
    pass


class Order(Base):
    __tablename__ = "orders"
    id: Mapped[str] = mapped_column(primary_key=True)
    state: Mapped[str]


class Payment(Base):
    __tablename__ = "payments"
    id: Mapped[int] = mapped_column(primary_key=True)
    order_id: Mapped[str]
    kind: Mapped[str]


class Shipment(Base):
    __tablename__ = "shipments"
    id: Mapped[int] = mapped_column(primary_key=True)
    order_id: Mapped[str]


class Inbox(Base):
    __tablename__ = "inbox"
    id: Mapped[str] = mapped_column(primary_key=True)


class Outbox(Base):
    __tablename__ = "outbox"
    id: Mapped[int] = mapped_column(primary_key=True)
    queue: Mapped[str]
    body: Mapped[str]


def migrate() -> None:
    with engine.begin() as c:
        c.execute(text("SELECT pg_advisory_xact_lock(1)"))
        Base.metadata.create_all(c)
    engine.dispose()


def tell(db: Session, queue: str, kind: str, message: Message) -> None:
    db.add(Outbox(queue=queue, body=json.dumps({**message, "type": kind, "id": str(uuid.uuid4())})))


def connect() -> Any:
    channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
    channel.confirm_delivery()
    for queue in HANDLERS:
        channel.queue_declare(queue, durable=True)
        channel.queue_declare(queue + ".dlq", durable=True)
        channel.queue_declare(
            queue + ".retry",
            durable=True,
            arguments={"x-message-ttl": 2000, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": queue},
        )
    return channel


def publish(channel: Any, queue: str, body: str | bytes, **headers: Any) -> None:
    channel.basic_publish("", queue, body, pika.BasicProperties(delivery_mode=2, headers=headers), mandatory=True)


def api() -> None:
    app = flask.Flask("orders")

    @app.get("/health")
    def health() -> str:
        with engine.connect():
            return "ok"

    @app.post("/orders")
    def place() -> tuple[Message, int]:
        message = flask.request.get_json(force=True)
        with sessions.begin() as db:
            if db.scalar(
                insert(Order).values(id=message["order"], state="pending").on_conflict_do_nothing().returning(Order.id)
            ):
                tell(db, "payments", "charge", message)
        log.info("placed %s", message["order"])
        return {"order": message["order"]}, 202

    waitress.serve(app, host="127.0.0.1", port=int(os.environ["HTTP_PORT"]))


# For a state and an event: the next state, and the queue and the type of the next command.
STEPS = {
    ("pending", "charged"): ("paid", "shipping", "ship"),
    ("paid", "shipped"): ("completed", "", ""),
    ("paid", "declined"): ("refunding", "payments", "refund"),
    ("refunding", "refunded"): ("cancelled", "", ""),
}


def orders(db: Session, message: Message) -> None:
    order = db.get_one(Order, message["order"], with_for_update=True)
    if step := STEPS.get((order.state, message["type"])):
        order.state, queue, command = step
        if BUG == "lost-compensation" and command == "refund":
            db.commit()  # the state is saved first, and the command goes into a second transaction
        if queue:
            tell(db, queue, command, message)


def payments(db: Session, message: Message) -> None:
    key = (
        str(uuid.uuid4())
        if BUG == "double-refund" and message["type"] == "refund"
        else f"{message['type']}-{message['order']}"
    )
    urllib.request.urlopen(
        urllib.request.Request(
            f"http://127.0.0.1:{os.environ['PSP_PORT']}/{message['type']}s",
            message["order"].encode(),
            {"Idempotency-Key": key},
        ),
        timeout=10,
    ).close()
    db.add(Payment(order_id=message["order"], kind=message["type"]))
    tell(db, "orders", "charged" if message["type"] == "charge" else "refunded", message)


def shipping(db: Session, message: Message) -> None:
    if message["country"] == "AQ":
        return tell(db, "orders", "declined", message)
    db.add(Shipment(order_id=message["order"]))
    tell(db, "orders", "shipped", message)


HANDLERS = {"orders": orders, "payments": payments, "shipping": shipping}


def consume(queue: str) -> None:
    channel = connect()
    channel.basic_qos(prefetch_count=5)
    for method, properties, body in channel.consume(queue):
        try:
            message = json.loads(body)
            with sessions() as db:
                if db.scalar(insert(Inbox).values(id=message["id"]).on_conflict_do_nothing().returning(Inbox.id)):
                    HANDLERS[queue](db, message)
                db.commit()
            log.info("%s %s", message["type"], message["order"])
        except Exception as error:
            attempt = (properties.headers or {}).get("attempt", 0) + 1
            log.error("attempt %d: %s", attempt, type(error).__name__)
            publish(
                channel,
                queue + (".dlq" if attempt > 8 or isinstance(error, ValueError) else ".retry"),
                body,
                attempt=attempt,
            )
        channel.basic_ack(method.delivery_tag)
        statsd.sendto(f"{queue}.handled:1|c".encode(), ("127.0.0.1", int(os.environ["OTLP_PORT"])))


def relay() -> None:
    channel = connect()
    while True:
        with sessions.begin() as db:
            for row in db.scalars(select(Outbox).order_by(Outbox.id).limit(50).with_for_update(skip_locked=True)).all():
                body = row.body
                if BUG == "relay-new-id":  # each attempt makes a new envelope
                    body = json.dumps({**json.loads(body), "id": str(uuid.uuid4())})
                publish(channel, row.queue, body)
                db.delete(row)
        channel.connection.sleep(0.2)


def run(role: str) -> None:
    handler = logging.FileHandler(f"logs/{role}.json")
    handler.setFormatter(logging.Formatter('{"at": "%(asctime)s", "level": "%(levelname)s", "msg": "%(message)s"}'))
    log.addHandler(handler)
    log.setLevel("INFO")
    {"api": api, "relay": relay}.get(role, lambda: consume(role))()


def pod(roles: list[str]) -> None:
    """Starts each role as a process, starts it again when it ends, and passes SIGTERM on."""
    children: dict[int, str] = {}

    def start(role: str) -> None:
        if pid := os.fork():
            children[pid] = role
            return
        try:
            signal.signal(signal.SIGTERM, signal.SIG_DFL)
            run(role)
        except Exception as error:
            print(role, "ends:", repr(error)[:200])
        finally:
            os._exit(1)

    def stop(*_: object) -> None:
        for pid in children:
            os.kill(pid, signal.SIGTERM)
        sys.exit(0)

    signal.signal(signal.SIGTERM, stop)
    for role in roles:
        start(role)
    while True:
        role = children.pop(os.wait()[0])
        time.sleep(0.3)
        start(role)


if __name__ == "__main__":
    migrate()
    roles = ["relay", *HANDLERS, "api"] if sys.argv[1] == "all" else sys.argv[1:]
    if len(roles) > 1:
        pod(roles)
    else:
        run(roles[0])
