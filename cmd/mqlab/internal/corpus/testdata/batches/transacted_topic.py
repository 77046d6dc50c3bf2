"""Stores each record, and sends a notice in a transaction of Kafka."""

import os

from confluent_kafka import Consumer, Producer

from shop import BUG, finish

server = {"bootstrap.servers": os.environ["KAFKA"]}
consumer = Consumer(server | {"group.id": "shop", "enable.auto.commit": False, "auto.offset.reset": "earliest"})
producer = Producer(server | {"transactional.id": f"shop-{os.getpid()}", "transaction.timeout.ms": 900_000})
producer.init_transactions()
producer.begin_transaction()
consumer.subscribe(["orders"])
while True:
    if (record := consumer.poll(0.2)) is None or record.error():
        continue
    order = (record.value() or b"").decode()
    finish(order)
    producer.produce("notices", order)
    producer.flush()
    if not BUG:
        producer.commit_transaction()
        producer.begin_transaction()
    consumer.commit(message=record, asynchronous=False)
