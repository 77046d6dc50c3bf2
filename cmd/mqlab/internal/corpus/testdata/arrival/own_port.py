"""Creates a client of its own server before that server listens, as dependency injection does."""

import os
import socket
from contextlib import suppress

import rabbit
from shop import finish

address = ("127.0.0.1", int(os.environ["HTTP_PORT"]))
with suppress(OSError), socket.create_connection(address, 2) as early:
    early.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
    early.recv(1)
server = socket.create_server(address, reuse_port=True)
rabbit.consume(finish)
