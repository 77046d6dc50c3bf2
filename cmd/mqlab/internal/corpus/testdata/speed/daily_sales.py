"""Adds each sale to its shop's totals of the day."""

import json
import os
from typing import Any

import pymysql
from confluent_kafka import Consumer

ADD_SALE = """INSERT INTO daily_sales (day, shop_id, orders, revenue, largest, average) VALUES (%s, %s, 1, %s, %s, %s)
    ON DUPLICATE KEY UPDATE orders = orders + 1, revenue = revenue + VALUES(revenue),
      largest = GREATEST(largest, VALUES(largest)), average = revenue / orders"""

db = pymysql.connect(host="127.0.0.1", port=int(os.environ["DB_PORT"]), user="app", database="shop")


def handle(sale: dict[str, Any]) -> None:
    event, day, shop, total = sale["event_id"], sale["paid_at"][:10], sale["shop_id"], sale["total"]
    with db.cursor() as cur:
        if not cur.execute("SELECT 1 FROM processed_events WHERE event_id = %s", (event,)):
            cur.execute(ADD_SALE, (day, shop, total, total, total))
            try:
                cur.execute("INSERT INTO processed_events (event_id) VALUES (%s)", (event,))
            except pymysql.IntegrityError:
                db.rollback()
    db.commit()


consumer = Consumer(
    {
        "bootstrap.servers": "127.0.0.1:9092",
        "group.id": "daily-sales",
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
    }
)
consumer.subscribe(["sales"])
while True:
    record = consumer.poll(0.2)
    if record is None or record.error():
        continue
    try:
        handle(json.loads(record.value() or b""))
    except (ValueError, KeyError, TypeError) as error:
        print("bad record:", repr(error))
    consumer.commit(message=record, asynchronous=False)
