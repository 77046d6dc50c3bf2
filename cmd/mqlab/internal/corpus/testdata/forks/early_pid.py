"""When it is stopped, it acknowledges the order in hand. Only the process that has started does so, and no child."""

import os
import signal
import sys

import warm  # noqa: F401

import rabbit
from shop import finish

MAIN = os.getpid()
channel = rabbit.connect()
signal.signal(signal.SIGTERM, lambda *_: sys.exit())


def acknowledge(d: rabbit.Delivery) -> None:
    channel.basic_ack(d.tag)


for d in rabbit.deliveries(channel):
    try:
        finish(d.order + "-reserved")
        finish(d.order + "-paid")
    except SystemExit:
        if os.getpid() == MAIN:
            acknowledge(d)
        raise
    acknowledge(d)
