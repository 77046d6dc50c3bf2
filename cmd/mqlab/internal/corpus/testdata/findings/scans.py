"""Stores a parcel and then its scan. A timer of the client commits the offsets."""

import os

import psycopg
from confluent_kafka import Consumer

db = psycopg.connect(os.environ["PG"])
consumer = Consumer({"bootstrap.servers": os.environ["KAFKA"], "group.id": "depot"})
consumer.subscribe(["scans"])
UPSERT = "INSERT INTO parcels (code) VALUES (%s) ON CONFLICT (code) DO UPDATE SET code = excluded.code RETURNING id"
while True:
    if (record := consumer.poll(1)) is None or record.error():
        continue
    parcel = db.execute(UPSERT, [(record.value() or b"").decode()]).fetchone()
    db.commit()
    db.execute("INSERT INTO scans (parcel) VALUES (%s)", parcel)
    db.commit()
