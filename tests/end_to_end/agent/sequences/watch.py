"""What can be seen of the agent from outside: its notifications, and how many passes it makes."""
import contextlib
import datetime
import http.client
import http.server
import json
import pathlib
import threading
import time
from typing import Any

from basics import PATIENCE_S, TROUBLE, exchange

WEBHOOK_PORT, METRICS_PORT = 9469, 9470
PASS_S = 30  # docs/operating/agent.md
BEGAN = time.monotonic()


def trace(text: str) -> None:
    print(f"{time.monotonic() - BEGAN:6.1f} s  {text}\n", end="", flush=True)


class Webhook(http.server.BaseHTTPRequestHandler):
    incidents: dict[str, Any] = {}  # the open ones

    def do_POST(self) -> None:
        notice = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        trace(f"    told: {notice['key']} {notice['state']}: {notice['message']}")
        if notice["state"] == "over":
            self.incidents.pop(notice["incident"], None)
        else:
            self.incidents[notice["incident"]] = notice
        self.send_response(200)
        self.end_headers()

    def log_message(self, format: str, *arguments: Any) -> None:
        pass


def open_incidents() -> list[tuple[str, float]]:
    """The key of each, and its beginning on the agent's clock."""
    return [(notice["key"], datetime.datetime.fromisoformat(notice["since"]).timestamp())
            for notice in list(Webhook.incidents.values())]


class Passes(threading.Thread):
    """A clock that the machine's load can't outrun: it goes on by half a minute with each reconcile pass."""

    def __init__(self, state: pathlib.Path, speed: int) -> None:
        super().__init__(daemon=True)
        self.token_file, self.pause_s = state / "agent" / "metrics.token", PASS_S / speed
        self.seconds = 0.0
        self.unwell_s = 0.0  # of them the last ones, in which no pass has found all well
        self.well_s = 0.0    # or in which each has
        self.last = 0.0      # the time of the last pass, on the agent's clock
        self.is_busy = False

    def note(self, text: str) -> None:
        samples = {line.partition("{")[0]: float(line.rpartition(" ")[2]) for line in text.splitlines()
                   if line.startswith("memories_deployment_")}
        self.is_busy = bool(samples.get("memories_deployment_busy"))
        visited = samples.get("memories_deployment_visited_timestamp_seconds", self.last)
        passed_s, self.last = min(abs(visited - self.last), PASS_S), visited
        self.seconds += passed_s
        up = samples.get("memories_deployment_up")
        self.unwell_s = self.unwell_s + passed_s if up == 0 else 0
        self.well_s = self.well_s + passed_s if up == 1 else 0

    def run(self) -> None:
        while True:
            connection = http.client.HTTPConnection("127.0.0.1", METRICS_PORT, timeout=PATIENCE_S)
            with contextlib.suppress(*TROUBLE), contextlib.closing(connection):
                token = self.token_file.read_text().strip()
                while True:
                    self.note(exchange(connection, "GET", "/metrics", token=token).decode())
                    time.sleep(self.pause_s)
            time.sleep(self.pause_s)


def begin(state: pathlib.Path, speed: int) -> Passes:
    server = http.server.HTTPServer(("127.0.0.1", WEBHOOK_PORT), Webhook)
    threading.Thread(target=server.serve_forever, args=(PATIENCE_S,), daemon=True).start()
    passes = Passes(state, speed)
    passes.start()
    return passes
