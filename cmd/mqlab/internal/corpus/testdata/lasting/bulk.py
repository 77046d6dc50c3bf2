"""Inserts Kafka's records in batches. The main thread stands for a web server."""

import os
import threading

import psycopg
from confluent_kafka import Consumer, KafkaError, KafkaException

from shop import BUG

db = psycopg.connect(os.environ["PG"], autocommit=True)
consumer = Consumer(
    {
        "bootstrap.servers": os.environ["KAFKA"],
        "group.id": "shop",
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
    }
)


def store(orders: list[str]) -> None:
    try:
        db.execute("INSERT INTO orders SELECT unnest(%s::text[]) ON CONFLICT DO NOTHING", [orders])
    except psycopg.DataError as error:
        print("bad data:", error)
        if len(orders) > 1 and BUG != "drops-the-batch":
            for order in orders:
                store([order])


def poll() -> None:
    consumer.subscribe(["orders"])
    while True:
        if not (batch := [record for record in consumer.consume(100, 0.1) if not record.error()]):
            continue
        store([(record.value() or b"").decode() for record in batch])
        try:
            consumer.commit(asynchronous=False)
        except KafkaException as error:
            print("commit:", error)
            if BUG == "ends-at-a-refusal" and error.args[0].code() == KafkaError.UNKNOWN_MEMBER_ID:
                return


threading.excepthook = lambda _: os._exit(1)
threading.Thread(target=poll, daemon=True).start()
threading.Event().wait()
