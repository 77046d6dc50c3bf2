"""Serves the API that adds the jobs, and works them off in the same process."""

import os
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer
from typing import Any

import redis

from shop import BUG, finish

queue: Any = redis.Redis("127.0.0.1", int(os.environ["REDIS_PORT"]), decode_responses=True)


class Api(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        queue.lpush("jobs", self.path[1:])
        self.send_response(202)
        self.end_headers()


api = HTTPServer(("127.0.0.1", int(os.environ["HTTP_PORT"])), Api)
threading.Thread(target=api.serve_forever, daemon=True).start()
while BUG == "pop":
    if popped := queue.brpop("jobs", 2):
        finish(popped[1])
while True:
    while queue.lmove("working", "jobs"):  # unfinished jobs return at each start, and when the worker is idle
        pass
    while job := queue.blmove("jobs", "working", 2, "RIGHT", "LEFT"):
        finish(job)
        queue.lrem("working", 1, job)
