"""The application of site.sh. With the argument `hungry`, it only takes memory until it is killed."""
import http.server
import os
import sys
import threading
import time
from pathlib import Path

MIB = 1 << 20


def take_all_memory(pause_s):
    held = []
    while True:
        held.append(b"x" * MIB)
        time.sleep(pause_s)


class Shop(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if self.path == "/leak":
            threading.Thread(target=take_all_memory, args=[0.02]).start()

        body = f"{name} {os.getpid()}".encode()
        self.send_response(200)
        self.send_header("Content-Length", len(body))
        self.end_headers()
        self.wfile.write(body)


if sys.argv[1:] == ["hungry"]:
    take_all_memory(0)

name, held_mib = Path("version").read_text().split()
held = [b"x" * MIB for _ in range(int(held_mib))]
http.server.ThreadingHTTPServer(("0.0.0.0", int(os.environ["PORT"])), Shop).serve_forever()
