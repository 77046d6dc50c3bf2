"""A web server that passes the body of each POST to a function, and then answers 202, or 404 after a MissingError."""

import os
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class MissingError(Exception):
    """The request is about something that does not exist yet."""


def serve(accept: Callable[[str], object]) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            try:
                accept(self.rfile.read(int(self.headers["Content-Length"])).decode())
            except MissingError:
                self.send_response(404)
            else:
                self.send_response(202)
            self.send_header("Content-Length", "0")
            self.end_headers()

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["HTTP_PORT"])), Handler).serve_forever()
