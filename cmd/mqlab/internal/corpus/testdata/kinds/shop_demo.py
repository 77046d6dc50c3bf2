"""Usage: shop_demo.py events|products COUNT. Publishes what a demo of either service would."""

import json
import os
import sys
import uuid

import pika

channel = pika.BlockingConnection(pika.URLParameters(os.environ["AMQP"])).channel()
if sys.argv[1] == "events":
    channel.queue_declare("events", durable=True)
for _ in range(int(sys.argv[2])):
    product = str(uuid.uuid4())
    if sys.argv[1] == "events":
        for kind in "sold", "returned", "complained":
            event = {"type": kind, "id": str(uuid.uuid4()), "customer": "ada", "cents": 250}
            channel.basic_publish("", "events", json.dumps(event))
    else:
        for change, price in ("created", 100), ("updated", 120), ("deleted", 0), ("viewed", 0):
            channel.basic_publish("products", f"product.{change}", json.dumps({"id": product, "price": price}))
channel.connection.close()
