"""Handles each message well, but declares its queue as auto-delete."""

from rabbit import connect, deliveries
from shop import finish

channel = connect()
for delivery in deliveries(channel, auto_delete=True):
    finish(delivery.order)
    channel.basic_ack(delivery.tag)
