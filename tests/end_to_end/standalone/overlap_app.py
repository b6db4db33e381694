"""A web service for the tests of overlap. The file `version` beside it has its name, and how it behaves."""
import http.server
import os
import pathlib
import signal
import sys
import time

VERSION = pathlib.Path("version").read_text().strip()
DATA = pathlib.Path(os.environ["DATA"])


def pass_gate(name):
    """Waits for as long as the test has a file of this name."""
    (DATA / f"at-{name}").touch()
    while (DATA / name).exists():
        time.sleep(0.05)


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1" if VERSION == "wrapped" else "HTTP/1.0"

    def do_GET(self):
        if self.path == "/upload":
            pass_gate("upload")
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.path == "/long":
            pass_gate("long")
        if self.path == "/crash" and VERSION == "short":
            os._exit(7)
        answers = {"/pid": os.getpid(), "/port": os.environ["PORT"], "/word": os.environ.get("WORD")}
        # Only health checks get hints: HAProxy can drop a client's body after them (docs/known-problems.md).
        if VERSION == "wrapped" and "X-Forwarded-For" not in self.headers:
            self.wfile.write(b"HTTP/1.1 103 Early Hints\r\nLink: </a.css>; rel=preload\r\n\r\n")
        self.send_response(500 if VERSION == "sick" else 400 if self.headers["Host"] == "localhost" else 200)
        self.send_header("Content-Type", "text/event-stream" if self.path == "/events" else "text/plain")
        self.send_header("Connection", "close")
        self.end_headers()
        self.wfile.write(f"{answers.get(self.path, VERSION)}\n".encode())
        if self.path == "/events":
            self.rfile.read()

    do_POST = do_GET

    def log_message(self, *_):
        pass


def end_slowly(*_):
    time.sleep(0.5)
    (DATA / f"tidy-{os.getpid()}").touch()
    os._exit(0)


print(f"{VERSION} starts")
if VERSION == "wrapped":  # as by `npm start`
    if os.fork():
        sys.exit(os.wait()[1])
    signal.signal(signal.SIGTERM, end_slowly)
pass_gate(f"start-{VERSION}")
if VERSION == "broken":
    sys.exit("no module named shop")
ADDRESS = "127.0.0.1" if VERSION == "local" else sys.argv[1]
http.server.ThreadingHTTPServer((ADDRESS, int(os.environ["PORT"])), Handler).serve_forever()
