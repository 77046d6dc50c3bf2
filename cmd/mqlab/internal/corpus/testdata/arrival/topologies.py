"""An idempotent consumer. Its argument says how it expects the broker to be set up."""

import sys

import rabbit
from shop import finish

form, queue = sys.argv[1], "orders"
channel = rabbit.connect()
channel.confirm_delivery()
match form:
    case "declare":
        channel.exchange_declare("tracking", "fanout", durable=True)
        for name in queue, "tracked":
            channel.queue_declare(name, durable=True)
        channel.queue_bind("tracked", "tracking")
        sys.exit()
    case "server-named":
        channel.exchange_declare("events", "fanout")
        queue = channel.queue_declare("", exclusive=True).method.queue
        channel.queue_bind(queue, "events")
    case "routing-key":
        channel.exchange_declare("events", "topic", durable=True)
        channel.queue_declare(queue, durable=True)
        channel.queue_bind(queue, "events", "order.created")
    case "delayed":
        channel.exchange_declare("later", "x-delayed-message", durable=True, arguments={"x-delayed-type": "direct"})
        channel.queue_declare(queue, durable=True)
        channel.queue_bind(queue, "later")

for method, _, body in channel.consume(queue):
    if form != "routing-key" or method.routing_key == "order.created":
        finish(body.decode())
    if form == "tracking":
        channel.basic_publish("tracking", "order.stored", body, rabbit.PERSISTENT)
    channel.basic_ack(method.delivery_tag)
