"""Starts memories-server on a free port of loopback, and sends it requests."""
import hashlib
import http.client
import json
import os
import re
import signal
import subprocess
import tempfile
import time

TOKEN = "token-for-all-spaces"
PATIENCE_S = 120


def program():
    return os.environ["MEMORIES_SERVER_PROGRAM"]


def wait_until(condition, what):
    """Returns the first true value of condition()."""
    deadline = time.monotonic() + PATIENCE_S
    while not (value := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited in vain for {what}")
        time.sleep(0.02)
    return value


def without_times(value):
    """JSON without the times of writing in it."""
    if isinstance(value, list):
        return [without_times(item) for item in value]
    if isinstance(value, dict):
        return {name: without_times(item) for name, item in value.items() if name not in ("created", "updated")}
    return value


class Answer:
    def __init__(self, response):
        self.status, self.headers, self.body = response.status, response.headers, response.read()

    @property
    def json(self):
        return json.loads(self.body)

    def __repr__(self):
        return f"<{self.status} {self.body[:500]!r}>"


class Server:
    """A context manager. `tokens` are further ones: {token: (right, space)}. `wrapper` stands before the program."""

    def __init__(self, *options, tokens=None, data=None, wrapper=(), environment=None):
        self.directory = tempfile.TemporaryDirectory(prefix="server.")
        self.data = data or os.path.join(self.directory.name, "data")
        os.makedirs(self.data, exist_ok=True)
        grants = os.path.join(self.directory.name, "tokens")
        with open(grants, "w") as file:
            for number, (token, (right, space)) in enumerate({TOKEN: ("write", "*"), **(tokens or {})}.items()):
                print(f"token-{number}", right, space, hashlib.sha256(token.encode()).hexdigest(), file=file)
        self.command = [*wrapper, program(), "--data", self.data, "--tokens", grants, *options]
        self.environment = {**os.environ, "TMPDIR": self.directory.name, **(environment or {})}
        self.log_path = os.path.join(self.directory.name, "log")
        self.process, self.port = None, 0

    @property
    def url(self):
        return f"http://127.0.0.1:{self.port}"

    def log(self):
        with open(self.log_path, errors="replace") as file:
            return file.read()

    def start(self, port=0):
        def listening():
            assert self.process.poll() is None, self.log()
            return re.search(r" listens on \S+ port (\d+) ", self.log())

        with open(self.log_path, "w") as log:
            self.process = subprocess.Popen([*self.command, "--port", str(port)], stderr=log, env=self.environment)
        self.port = int(wait_until(listening, "the server to listen").group(1))
        return self

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process = None

    def stop(self):
        """Fails unless the server ends well, so that no finding of a sanitizer goes unseen."""
        process, self.process = self.process, None
        process.send_signal(signal.SIGTERM)
        try:
            assert process.wait(PATIENCE_S) == 0, self.log()
        finally:
            process.kill()

    def __enter__(self):
        return self.start()

    def __exit__(self, *_):
        with self.directory:
            if self.process:
                self.stop()

    def ask(self, method, path, body=None, token=TOKEN, headers=None):
        """A body that is not bytes is sent as JSON."""
        sent = {"Authorization": f"Bearer {token}"} if token else {}
        if body is not None and not isinstance(body, bytes):
            body, sent["Content-Type"] = json.dumps(body).encode(), "application/json"
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)
        try:
            connection.request(method, path, body, {**sent, **(headers or {})})
            return Answer(connection.getresponse())
        finally:
            connection.close()
