"""The loopback port at which a simulated cloud answers: replies after its latency, lost replies, and the end."""

import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


class Headers(dict):
    """By their names in lower case."""

    def get(self, name, default=None):
        return super().get(name.lower(), default)


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    due = 0  # when the reply goes out: however long it takes to make it, a call takes the latency
    wbufsize = 1 << 16  # the head and the body of a reply leave together, and wake the client once

    def log_message(self, format, *arguments):  # noqa: A002
        pass

    def setup(self):
        super().setup()
        self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)

    def parse_request(self):
        """http.server has the package `email` read the headers, which takes longer than most calls do."""
        self.requestline = self.raw_requestline.decode("latin-1").rstrip()
        words = self.requestline.split()
        if len(words) != 3:
            raise ConnectionAbortedError(f"not a request: {self.requestline}")
        self.command, self.path, self.request_version = words
        self.headers = Headers()
        while (line := self.rfile.readline()) not in (b"\r\n", b"\n"):
            if not line:
                raise ConnectionAbortedError("the request was cut off")
            name, _, value = line.decode("latin-1").partition(":")
            self.headers[name.lower()] = value.strip()
        self.close_connection = self.request_version != "HTTP/1.1" or self.headers.get("Connection") == "close"
        if self.headers.get("Expect") == "100-continue":
            self.handle_expect_100()
            self.wfile.flush()
        return True

    def read_body(self):
        """Who ends while it sends a request has asked for nothing."""
        length = int(self.headers.get("Content-Length", 0))
        body = self.rfile.read(length)
        if len(body) < length:
            raise ConnectionAbortedError("the request was cut off")
        return body

    def reply(self, status, body, content_type, headers=(), now=None):
        data = body.encode()
        if (early_s := self.due - time.monotonic()) > 0:
            time.sleep(early_s)
        self.due = 0
        self.send_response_only(status)
        self.send_header("Date", time.strftime("%a, %d %b %Y %H:%M:%S GMT", time.gmtime(now)))
        self.send_header("Content-Type", content_type)
        self.send_header("Content-Length", str(len(data)))
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)
        self.wfile.flush()

    def await_hang_up(self, faults):
        """Whoever is waiting for a reply sends nothing more: what can be read is the end."""
        with faults.lock:
            faults.held += 1
        try:
            self.connection.recv(1)
        except OSError:
            pass

    def hang_up(self):
        self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, b"\1\0\0\0\0\0\0\0")
        self.close_connection = True
        self.connection.close()
        # What http.server does behind this must not fail.
        self.wfile = self.rfile = open(os.devnull, "r+b", buffering=0)


class Server(ThreadingHTTPServer):
    daemon_threads = True
    request_queue_size = 256  # a whole deployment's requests may come in the same moment

    def handle_error(self, request, client_address):
        """That somebody has gone without waiting for the reply is no error here."""
        if not isinstance(sys.exc_info()[1], ConnectionError):
            super().handle_error(request, client_address)


def serve(handler, port_file):
    """Until standard input is closed."""
    server = Server(("127.0.0.1", 0), handler)
    draft = port_file + ".new"
    with open(draft, "w", encoding="ascii") as file:
        file.write(str(server.server_port))
    os.replace(draft, port_file)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    while sys.stdin.buffer.read1(4096):
        pass
