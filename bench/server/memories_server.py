"""The Memories Server as a contender: by HTTP on loopback, without its gateway."""
import base64
import http.client
import itertools
import json
import os
import re
import secrets
import select
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from contender import LIMIT, PATIENCE_S, Call, Contender, Hits, rfc3339, stays_idle
from workload import BATCH_NOTES, Note, Query, as_numbers

PENDING_GAUGES = ["memories_index_pending_tasks", "memories_store_checking"]
LISTENING = re.compile(r" listens on \S+ port (\d+) ")


def with_vector(members: dict[str, object], vector: str | None) -> str:
    return json.dumps(members)[:-1] + (f', "vector": {vector}}}' if vector else "}")


def line_of(note: Note, is_binary: bool) -> bytes:
    members: dict[str, object] = {
        "id": note.id, "text": note.text, "time": rfc3339(note.time_s), "tags": note.tags,
        "place": {"type": "Point", "coordinates": [note.longitude, note.latitude]}}
    vector = f'"{base64.b64encode(note.vector.astype("<f4")).decode()}"' if is_binary else as_numbers(note.vector)
    return with_vector(members, vector).encode() + b"\n"


def body_of(query: Query) -> bytes:
    members: dict[str, object] = {"limit": LIMIT}
    if query.text:
        members["query"] = query.text
    if query.box:
        members["bbox"] = query.box
    if query.period_s:
        members["datetime"] = "/".join(map(rfc3339, query.period_s))
    if query.tag:
        members["tags"] = dict([query.tag])
    if not query.is_exact:
        members["exact"] = False
    return with_vector(members, query.vector).encode()


class MemoriesServer(Contender):
    def __init__(self, directory: Path, program: str) -> None:
        super().__init__(directory)
        (directory / "data").mkdir(exist_ok=True)
        self.program = program
        self.token = secrets.token_hex()
        self.connection = http.client.HTTPConnection("127.0.0.1")

    def start(self, *arguments: str) -> None:
        command = [self.program, "--port", "0", "--data", str(self.directory / "data"), *arguments]
        with self.log.open("w") as log:
            self.process = subprocess.Popen(command, stderr=log,
                                            env=dict(os.environ, MEMORIES_SERVER_TOKEN=self.token, GLIBC_TUNABLES=""))
        self.await_log(LISTENING.search)
        self.connection = http.client.HTTPConnection("127.0.0.1", int(LISTENING.findall(self.log.read_text())[0]),
                                                     timeout=PATIENCE_S)

    def stop(self) -> None:
        self.connection.close()
        super().stop()

    def request(self, path: str, body: bytes | None = None, content_type: str = "application/json") -> bytes:
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()  # the server has closed it, for it was idle
        method = "GET" if body is None else "POST"
        self.connection.request(method, path, body,
                                {"Authorization": f"Bearer {self.token}", "Content-Type": content_type})
        response = self.connection.getresponse()
        answer = response.read()
        if response.status >= 300:
            raise SystemExit(f"{method} {path}: {answer.decode()}")
        return answer

    def gauge(self, name: str) -> int:
        return sum(map(int, re.findall(rf"^{name} (\d+)$", self.request("/metrics").decode(), re.MULTILINE)))

    def settle(self) -> None:
        """Waits for the end of the work in the background, whose CPU time would count for the next requests."""
        while not stays_idle(self.processor_s) or any(map(self.gauge, PENDING_GAUGES)):
            pass

    def anonymous_mb(self) -> float:
        """The resident memory that is not of mapped files."""
        status = Path(f"/proc/{self.pids()[0]}/status").read_text()
        return sum(map(int, re.findall(r"^(?:RssAnon|RssShmem|VmSwap):\s*(\d+)", status, re.MULTILINE))) * 1024 / 1e6

    def write_input(self, notes: Iterator[Note], is_binary: bool) -> None:
        with self.input.open("wb") as file:
            file.writelines(line_of(note, is_binary) for note in notes)

    def load(self, is_binary: bool) -> None:
        with self.input.open("rb") as file:
            self.import_lines(file)
        self.settle()

    def import_lines(self, lines: Iterator[bytes]) -> None:
        """The next request is put together while the server works on one."""
        def gather() -> bytes:
            return b"".join(itertools.islice(lines, BATCH_NOTES))

        with ThreadPoolExecutor(1) as pool:
            ahead = pool.submit(gather)
            while body := ahead.result():
                ahead = pool.submit(gather)
                self.request("/v1/memories", body, "application/x-ndjson")

    def hits(self, body: bytes) -> Hits:
        return [(hit["id"], hit["score"]) for hit in json.loads(self.request("/v1/search", body))["memories"]]

    def search(self, query: Query) -> Hits:
        return self.hits(body_of(query))

    def prepare(self, query: Query) -> Call:
        body = body_of(query)
        return lambda: [note for note, _ in self.hits(body)]
