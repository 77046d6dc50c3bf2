"""Looks for a log collector, loads for a while, and then stores each delivery."""

import os
import socket
import time

from rabbit import consume
from shop import database

with socket.socket() as collector:
    if collector.connect_ex(("127.0.0.1", int(os.environ["OTLP_PORT"]))) == 0:
        collector.recv(1)  # a collector greets its client
while time.process_time() < 3:
    pass
db = database("sales (id)", autocommit=True)
consume(lambda order: db.execute("INSERT INTO sales VALUES (?)", [order]))
