"""Books payments in one group, and refunds without a key in another. "idle_group.py demo" publishes payments."""

import json
import os
import sqlite3
import sys
import threading

from confluent_kafka import Consumer, Producer

BROKER = {"bootstrap.servers": os.environ["KAFKA"]}


def parse(body: bytes | None) -> dict[str, str]:
    try:
        return dict(json.loads(body or ""))
    except ValueError:
        return {}


def consume(kind: str) -> None:
    db = sqlite3.connect("shop.db", timeout=60)
    db.execute(f"CREATE TABLE IF NOT EXISTS {kind} (id {'PRIMARY KEY' if kind == 'payments' else ''})")
    consumer = Consumer({**BROKER, "group.id": kind, "auto.offset.reset": "earliest", "enable.auto.commit": False})
    consumer.subscribe(["events"])
    while True:
        record = consumer.poll(0.1)
        if record is None or record.error():
            continue
        event = parse(record.value())
        if event.get("kind") == kind:
            with db:
                db.execute(f"INSERT OR IGNORE INTO {kind} VALUES (?)", [event["id"]])
        consumer.commit(message=record, asynchronous=False)


if sys.argv[1:] == ["demo"]:
    producer = Producer(BROKER)
    for n in range(14):
        producer.produce("events", json.dumps({"kind": "payments", "id": f"order-{n}"}))
    producer.flush()
else:
    threading.Thread(target=consume, args=["refunds"], daemon=True).start()
    consume("payments")
