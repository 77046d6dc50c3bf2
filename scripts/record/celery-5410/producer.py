"""Stores the body of each request, and sends a task for it."""

import os
from http.server import BaseHTTPRequestHandler, HTTPServer

from celery import Celery
from work import FIXED, QUEUE, work

app = Celery(broker="amqp://localhost")
app.conf.update(task_default_queue=QUEUE, broker_transport_options={"confirm_publish": FIXED})


class Handler(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        key = self.rfile.read(int(self.headers["Content-Length"])).decode()
        work(key)
        app.send_task("work", [key])
        self.send_response(204)
        self.end_headers()


HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
