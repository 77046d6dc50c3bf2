"""Leaves it to the queue's delivery limit to set a malformed order aside."""

import json

import rabbit
from shop import BUG, finish

LIMIT = {"x-delivery-limit": 5, "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead"}

channel = rabbit.connect()
channel.queue_declare("dead", durable=True)
channel.queue_declare("orders", durable=True, arguments={"x-queue-type": "quorum", **LIMIT})
channel.basic_qos(prefetch_count=1)
give_back = channel.basic_nack if BUG else channel.basic_reject
for delivery, _, body in channel.consume("orders"):
    try:
        order = json.loads(body)["id"]
    except ValueError:
        give_back(delivery.delivery_tag, requeue=True)
    else:
        finish(order)
        channel.basic_ack(delivery.delivery_tag)
