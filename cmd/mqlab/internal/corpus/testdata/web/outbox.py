"""Stores an event with each order, and relays the events to Kafka in batches. POOL connections stay open."""

import contextlib
import functools
import json
import os
import threading
import time
from collections.abc import Iterator

import flask
import psycopg2.pool
from confluent_kafka import Producer

from shop import BUG

app = flask.Flask(__name__)
producer = Producer({"bootstrap.servers": os.environ["KAFKA"]})
pool = psycopg2.pool.ThreadedConnectionPool(int(os.environ["POOL"]), 80, os.environ["PG"])


@contextlib.contextmanager
def transaction() -> Iterator[psycopg2.extensions.cursor]:
    db = pool.getconn()
    try:
        with db:
            yield db.cursor()
    finally:
        pool.putconn(db)


@app.post("/")
def place() -> tuple[str, int]:
    order = flask.request.get_json(force=True)
    with transaction() as sql:
        sql.execute("INSERT INTO orders VALUES (%s) ON CONFLICT DO NOTHING", [order["id"]])
        if sql.rowcount:
            sql.execute("INSERT INTO outbox (body) VALUES (%s)", [json.dumps(order)])
    return "", 201


def publish(events: dict[int, str]) -> list[int]:
    """Returns the events that count as sent."""
    sent = []

    def report(seq: int, error: object, _record: object) -> None:
        if not error:
            sent.append(seq)

    for seq, body in events.items():
        producer.produce("events", body, on_delivery=functools.partial(report, seq))
    if BUG == "no-reports":
        producer.poll(0)
        return list(events)
    producer.flush()
    return sent


def relay() -> None:
    while True:
        time.sleep(2)
        try:
            with transaction() as sql:
                sql.execute("SELECT seq, body FROM outbox ORDER BY seq LIMIT 1000 FOR UPDATE SKIP LOCKED")
                if sent := publish(dict(sql.fetchall())):
                    sql.execute("DELETE FROM outbox WHERE seq = ANY(%s)", [sent])
        except Exception as error:
            print("relay:", repr(error))


threading.Thread(target=relay, daemon=True).start()
app.run("127.0.0.1", int(os.environ["HTTP_PORT"]))
