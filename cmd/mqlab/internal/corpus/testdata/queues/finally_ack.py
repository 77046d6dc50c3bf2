"""Acknowledges in a finally clause, and turns SIGTERM into an exception."""

import signal
import sys
import time

from rabbit import connect, deliveries
from shop import finish

signal.signal(signal.SIGTERM, lambda *_: sys.exit(0))
channel = connect()
for delivery in deliveries(channel):
    try:
        time.sleep(0.2)  # renders a document
        finish(delivery.order)
    finally:
        channel.basic_ack(delivery.tag)
