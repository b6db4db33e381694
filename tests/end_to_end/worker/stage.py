"""A worker with its server, and a web server of the test's own for it to ask. All are on loopback."""
import contextlib
import http.server
import json
import os
import re
import sys
import tempfile
import threading
import unittest

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "server"))
from harness import Server  # noqa: E402

WORKER_TOKEN = "token-of-the-worker"


def shared(*parts):
    """A path below the real scenes, maps and models. Without them the test is skipped."""
    path = os.path.join(os.environ.get("MEMORIES_SHARED_DIR", "/nonexistent"), "specs", "server", *parts)
    if not os.path.exists(path):
        raise unittest.SkipTest(f"MEMORIES_SHARED_DIR has no specs/server/{'/'.join(parts)}")
    return path


class Worker(Server):
    """A context manager. `settings` is the content of its file."""

    def __init__(self, settings, *options, environment=None):
        self.directory = tempfile.TemporaryDirectory(prefix="worker.")
        self.settings_path, self.token_path, self.log_path, self.data = (
            os.path.join(self.directory.name, name) for name in ("settings.json", "token", "log", "cache"))
        os.mkdir(self.data)
        self.configure(settings)
        with open(self.token_path, "w") as file:
            file.write(WORKER_TOKEN)
        self.command = [os.environ["MEMORIES_WORKER_PROGRAM"], "--settings", self.settings_path,
                        "--token", self.token_path, "--cache", self.data, *options]
        self.environment = {**os.environ, "TMPDIR": self.directory.name, **(environment or {})}
        self.process, self.port = None, 0

    def configure(self, settings):
        """For its next start."""
        with open(self.settings_path, "w") as file:
            json.dump(settings, file)

    @property
    def server_options(self):
        return "--worker", f"127.0.0.1:{self.port}", "--worker-token", self.token_path

    def ask(self, method, path, body=None, token=WORKER_TOKEN, headers=None):
        return super().ask(method, path, body, token, headers)


@contextlib.contextmanager
def server_with(settings, *options, **arguments):
    """Gives a server, whose `worker` has these settings."""
    with Worker(settings) as worker, Server(*worker.server_options, *options, **arguments) as server:
        server.worker = worker
        yield server


class Exchange(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self):
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.seen.append((self.command, self.path, self.headers, self.body))
        route = self.server.routes.get(self.path.partition("?")[0])
        if route is None:
            self.reply(404, b"no such path", "text/plain")
        elif callable(route):
            route(self)
        else:
            self.reply_file(route)

    do_POST = do_HEAD = do_GET

    def reply(self, status, body, content_type="application/json", headers=None):
        """A body that is not bytes is sent as JSON."""
        body = body if isinstance(body, bytes) else json.dumps(body).encode()
        self.send_response(status)
        for name, value in {"Content-Type": content_type, "Content-Length": len(body), **(headers or {})}.items():
            self.send_header(name, str(value))
        self.end_headers()
        if self.command != "HEAD":
            self.server.sent_bytes += len(body)
            self.wfile.write(body)

    def reply_file(self, path):
        size, asked = os.path.getsize(path), re.fullmatch(r"bytes=(\d+)-(\d*)", self.headers.get("Range", ""))
        first, last = (int(asked[1]), min(int(asked[2] or size), size - 1)) if asked else (0, size - 1)
        if asked and first >= size:
            return self.reply(416, b"", headers={"Content-Range": f"bytes */{size}"})
        with open(path, "rb") as file:
            file.seek(first)
            headers = {"Content-Range": f"bytes {first}-{last}/{size}"} if asked else {"Accept-Ranges": "bytes"}
            self.reply(206 if asked else 200, file.read(last + 1 - first), "application/octet-stream", headers)

    def log_message(self, *_):
        pass


class Site(http.server.ThreadingHTTPServer):
    """A context manager. `routes` has for each path a file, which is served by ranges, or a function of an Exchange.
    `seen` gets the method, target, headers and body of each request."""

    request_queue_size = 128

    def __init__(self, routes=None, address="127.0.0.1"):
        super().__init__((address, 0), Exchange)
        self.routes, self.seen, self.sent_bytes = routes or {}, [], 0
        self.url = f"http://{address}:{self.server_port}"

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, request, client_address):
        if not isinstance(sys.exception(), ConnectionError):
            super().handle_error(request, client_address)
