"""A correct Kafka consumer: it stores each visit once."""

import psycopg
from confluent_kafka import Consumer

db = psycopg.connect("postgres://postgres@localhost/postgres", autocommit=True)
db.execute("CREATE TABLE IF NOT EXISTS visits (id text PRIMARY KEY)")

offsets = {"enable.auto.commit": False, "auto.offset.reset": "earliest"}
consumer = Consumer({"bootstrap.servers": "localhost:9092", "group.id": "statistics", **offsets})
consumer.subscribe(["visits"])
while True:
    record = consumer.poll(1)
    if record is not None and not record.error():
        db.execute("INSERT INTO visits VALUES (%s) ON CONFLICT DO NOTHING", [(record.value() or b"").decode()])
        consumer.commit(message=record, asynchronous=False)
