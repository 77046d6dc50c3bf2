"""Checkpoints for mqlab (see README.md beside this file). Not thread-safe."""
import json
import os
import socket


class Gate:
    """A connection to the gate in MQLAB_GATE. If that variable is unset, every checkpoint passes."""

    def __init__(self):
        self._stops, self._count = [], 0
        address = os.environ.pop("MQLAB_GATE", None)
        if address:
            host, port = address.removeprefix("tcp:").rsplit(":", 1)
            self._lines = socket.create_connection((host, int(port))).makefile("rw")
            hello = {"pid": os.getpid(), "key": os.environ.pop("MQLAB_GATE_KEY")}
            self._stops = self._ask({"hello": hello})["welcome"]["stop"]

    def reach(self, checkpoint, message):
        """Report a checkpoint for a message and block until the program may continue."""
        if checkpoint in self._stops:
            self._count += 1
            self._ask({"arrive": {"n": self._count, "checkpoint": checkpoint, "message": str(message)}})

    def _ask(self, question):
        try:
            self._lines.write(json.dumps(question) + "\n")
            self._lines.flush()
            return json.loads(self._lines.readline())
        except (OSError, ValueError):
            os._exit(70)  # mqlab is gone
