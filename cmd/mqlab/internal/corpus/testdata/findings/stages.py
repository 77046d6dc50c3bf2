"""Reports the stages of an action, but acknowledges before the last report."""

from rabbit import PERSISTENT, connect, deliveries
from shop import finish

channel = connect()
channel.queue_declare("updates", durable=True)
channel.confirm_delivery()
for action, tag, *_ in deliveries(channel):
    channel.basic_publish("", "updates", f"{action} executing", PERSISTENT)
    finish(action)
    channel.basic_ack(tag)
    channel.basic_publish("", "updates", f"{action} completed", PERSISTENT)
