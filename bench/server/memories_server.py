"""The Memories Server as a contender: by HTTP on loopback, without its gateway."""
import http.client
import json
import os
import re
import secrets
import select
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from contender import LIMIT, PATIENCE_S, Contender, Hits, rfc3339
from workload import Note, Query, as_numbers

REQUEST_BYTES = 256 << 20
LISTENING = re.compile(r" listens on \S+ port (\d+) ")


def with_vector(members: dict[str, object], vector: str | None) -> str:
    return json.dumps(members)[:-1] + (f', "vector": {vector}}}' if vector else "}")


class MemoriesServer(Contender):
    def __init__(self, directory: Path, program: str) -> None:
        super().__init__(directory)
        (directory / "data").mkdir()
        self.program = program
        self.token = secrets.token_hex()
        self.connection = http.client.HTTPConnection("127.0.0.1")

    def start(self) -> None:
        with self.log.open("w") as log:
            self.process = subprocess.Popen([self.program, "--port", "0", "--data", self.directory / "data"],
                                            stderr=log, env={**os.environ, "MEMORIES_SERVER_TOKEN": self.token})
        self.await_log(LISTENING.search)
        self.connection = http.client.HTTPConnection("127.0.0.1", int(LISTENING.findall(self.log.read_text())[0]),
                                                     timeout=PATIENCE_S)

    def stop(self) -> None:
        self.connection.close()
        super().stop()

    def post(self, path: str, body: bytes, content_type: str) -> Any:
        if self.connection.sock and select.select([self.connection.sock], [], [], 0)[0]:
            self.connection.close()  # the server has closed it, for it was idle
        self.connection.request("POST", path, body,
                                {"Authorization": f"Bearer {self.token}", "Content-Type": content_type})
        response = self.connection.getresponse()
        answer = json.load(response)
        if response.status >= 300:
            raise SystemExit(f"POST {path}: {answer}")
        return answer

    def write_input(self, notes: Iterator[Note], is_binary: bool) -> None:
        with self.input.open("w") as file:
            for note in notes:
                members: dict[str, object] = {
                    "id": note.id, "text": note.text, "time": rfc3339(note.time_s), "tags": {"kind": note.tag},
                    "place": {"type": "Point", "coordinates": [note.longitude, note.latitude]}}
                packed = '"' + "".join(piece.base64 for piece in note.pieces) + '"'
                print(with_vector(members, packed if is_binary else as_numbers(note.pieces)), file=file)

    def load(self, is_binary: bool) -> None:
        with self.input.open("rb") as file:
            while lines := file.readlines(REQUEST_BYTES):
                self.post("/v1/memories", b"".join(lines), "application/x-ndjson")

    def search(self, query: Query) -> Hits:
        members: dict[str, object] = {"limit": LIMIT}
        if query.text:
            members["query"] = query.text
        if query.box:
            members["bbox"] = query.box
        if query.period_s:
            members["datetime"] = "/".join(map(rfc3339, query.period_s))
        if query.tag:
            members["tags"] = {"kind": query.tag}
        answer = self.post("/v1/search", with_vector(members, query.vector).encode(), "application/json")
        return [(hit["id"], hit["score"]) for hit in answer["memories"]]
