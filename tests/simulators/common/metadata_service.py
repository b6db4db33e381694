"""What metadata services have in common: each answers at an address that machines alone can reach, and knows who asks
by where that comes from."""

import threading
from http.server import BaseHTTPRequestHandler

from server import Server

ADDRESS = "169.254.169.254"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    world = None

    def log_message(self, format, *arguments):  # noqa: A002
        pass

    def reply(self, status, body, headers=()):
        data = body if isinstance(body, bytes) else body.encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(data)


def serve(handler, world, address=ADDRESS):
    handler.world = world
    threading.Thread(target=Server((address, 80), handler).serve_forever, daemon=True).start()
