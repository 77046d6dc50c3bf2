"""The outside world, on loopback: a telemetry collector, a payment provider and a mail server."""

import os
import socketserver
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

lock = threading.Lock()
keys: set[str] = set()


def append(name: str, line: str) -> None:
    with open(name, "a") as f:
        f.write(line + "\n")


class Collector(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def body(self) -> bytes:
        if "chunked" not in self.headers.get("Transfer-Encoding", ""):
            size = int(self.headers.get("Content-Length", 0))
            data = self.rfile.read(size)
            if len(data) < size:
                raise ConnectionError("short body")
            return data
        data = b""
        while size := int(self.rfile.readline(), 16):
            data += self.rfile.read(size + 2)[:-2]
        self.rfile.readline()
        return data

    def take(self, body: bytes) -> None:
        pass

    def do_POST(self) -> None:
        self.take(self.body())
        self.wfile.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")


class Provider(Collector):
    """POST /charges and /refunds go to charges.txt and refunds.txt, once for each Idempotency-Key."""

    def take(self, body: bytes) -> None:
        with lock:
            key = self.headers["Idempotency-Key"]
            if key not in keys:
                keys.add(key)
                append("refunds.txt" if self.path == "/refunds" else "charges.txt", body.decode())


class Mail(socketserver.StreamRequestHandler):
    """The subject of each accepted mail goes to mails.txt."""

    def handle(self) -> None:
        self.wfile.write(b"220 sink\r\n")
        for line in self.rfile:
            verb = line[:4].upper()
            if verb == b"QUIT":
                self.wfile.write(b"221 bye\r\n")
                return
            if verb == b"DATA":
                self.wfile.write(b"354 go on\r\n")
                subject = b""
                for line in self.rfile:
                    if line.startswith(b"Subject:"):
                        subject = line
                    if line == b".\r\n":
                        append("mails.txt", subject.decode().strip())
                        break
            self.wfile.write(b"250 ok\r\n")


def at(name: str) -> tuple[str, int]:
    return "127.0.0.1", int(os.environ[name])


for name, handler in ("OTLP_PORT", Collector), ("PSP_PORT", Provider):
    threading.Thread(target=ThreadingHTTPServer(at(name), handler).serve_forever, daemon=True).start()
statsd = socketserver.UDPServer(at("OTLP_PORT"), socketserver.BaseRequestHandler)
threading.Thread(target=statsd.serve_forever, daemon=True).start()
socketserver.ThreadingTCPServer(at("SMTP_PORT"), Mail).serve_forever()
