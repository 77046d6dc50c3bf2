"""A web server that passes the body of each POST to a function, and then answers 202."""

import os
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def serve(accept: Callable[[str], object]) -> None:
    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            accept(self.rfile.read(int(self.headers["Content-Length"])).decode())
            self.send_response(202)
            self.send_header("Content-Length", "0")
            self.end_headers()

    ThreadingHTTPServer(("127.0.0.1", int(os.environ["HTTP_PORT"])), Handler).serve_forever()
