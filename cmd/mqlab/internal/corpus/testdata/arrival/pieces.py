"""Upserts each order into MongoDB, with a client that writes a request in three pieces."""

import os
import socket
import struct

import bson

from rabbit import consume

OP_MSG = 2013
link = socket.create_connection(("127.0.0.1", int(os.environ["DB_PORT"])))
answers = link.makefile("rb")


def work(order: str) -> None:
    upsert = {"q": {"_id": order}, "u": {"$set": {"state": "new"}}, "upsert": True}
    command = bson.encode({"update": "orders", "updates": [upsert], "$db": "shop"})
    for piece in struct.pack("<5i", 21 + len(command), 1, 0, OP_MSG, 0), b"\0", command:
        link.sendall(piece)
    (size,) = struct.unpack("<i", answers.read(4))
    answer = bson.decode(answers.read(size - 4)[17:])
    if not answer["ok"] or "writeErrors" in answer:
        raise RuntimeError(answer)


consume(work)
