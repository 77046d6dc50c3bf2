"""Stores an order and computes the total anew. A crash between the two leaves the total stale.

The next order repairs the total, so only a comparison with a run without the crash shows the defect.
"""

import ctypes
import json
import os
import pathlib

import pika
import psycopg2

NET_RAW, SYS_PTRACE, SYS_ADMIN = 13, 19, 21


def check_container() -> None:
    """Fails unless the program has exactly what its compose file gives it."""
    status = dict(line.split(":", 1) for line in pathlib.Path("/proc/self/status").read_text().splitlines())
    held = int(status["CapBnd"], 16) | int(status["CapEff"], 16)
    assert os.getuid() == 0 and held & 1, "root has lost CAP_CHOWN"
    assert not any(held >> bit & 1 for bit in (NET_RAW, SYS_PTRACE, SYS_ADMIN)), f"the capabilities are {held:x}"
    assert ctypes.CDLL(None).mount(b"tmpfs", b"/tmp", b"tmpfs", 0, None) != 0, "the program can mount"
    assert not os.access("/etc", os.W_OK), "read_only is lost"
    assert "TMPDIR" not in os.environ and "MQLAB_STATE" not in os.environ, "the program has mqlab's variables"


check_container()
db = psycopg2.connect("postgres://postgres@db:5433/postgres")  # only the compose file has the password
db.autocommit = True
channel = pika.BlockingConnection(pika.ConnectionParameters("rabbitmq")).channel()
channel.queue_declare("orders", durable=True)
for delivery, _, body in channel.consume("orders"):
    order = json.loads(body)
    with db.cursor() as cursor:
        cursor.execute("INSERT INTO orders VALUES (%s, %s) ON CONFLICT DO NOTHING", (order["id"], order["amount"]))
        if cursor.rowcount:
            cursor.execute("UPDATE totals SET amount = (SELECT sum(amount) FROM orders)")
    db.commit()
    pathlib.Path("/latest.txt").write_text(order["id"])
    channel.basic_ack(delivery.delivery_tag)
