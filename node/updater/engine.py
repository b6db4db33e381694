"""Requests to the Docker Engine of a swarm's builder, by its socket."""
from __future__ import annotations

import base64
import http.client
import json
import socket
import time
from contextlib import contextmanager, suppress
from typing import Any, Iterable, Iterator
from urllib.parse import quote

from .base import Document, Refusal

TIMEOUT_S = 120
TRANSFER_TIMEOUT_S = 3600  # An engine is silent while it unpacks layers.
START_TIMEOUT_S = 120


class EngineError(Refusal):
    """code: the engine's HTTP status, or 0 without an answer."""

    def __init__(self, code: int, message: str) -> None:
        super().__init__(422, message)
        self.code = code


class Connection(http.client.HTTPConnection):
    def __init__(self, path: str, timeout_s: float | None) -> None:
        super().__init__("docker", timeout=timeout_s)
        self.path = path

    def connect(self) -> None:
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


def label_filter(label: str) -> str:
    return "filters=" + quote(json.dumps({"label": [label]}))


def message_in(response: http.client.HTTPResponse) -> str:
    text = response.read(1 << 16).decode(errors="replace")
    with suppress(ValueError, KeyError, TypeError):
        return str(json.loads(text)["message"])
    return text.strip() or f"status {response.status}"


class Engine:
    """A request is a text such as "GET /info". Paths have no version, so the engine uses its own."""

    def __init__(self, path: str, timeout_s: float | None = TIMEOUT_S) -> None:
        self.path, self.timeout_s = path, timeout_s

    @property
    def patient(self) -> Engine:
        return Engine(self.path, TRANSFER_TIMEOUT_S)

    def no_answer(self, error: Exception) -> EngineError:
        return EngineError(0, f"the Docker Engine at {self.path} does not respond: {error or type(error).__name__}")

    @contextmanager
    def open(self, request: str, body: bytes | Iterable[bytes] | None = None,
             headers: dict[str, str] | None = None) -> Iterator[http.client.HTTPResponse]:
        """A body that is not bytes is sent in chunks."""
        method, path = request.split(" ", 1)
        connection = Connection(self.path, self.timeout_s)
        try:
            try:
                connection.connect()
            except OSError as error:
                raise self.no_answer(error)

            with suppress(BrokenPipeError, ConnectionResetError):  # The answer tells why it has stopped reading.
                connection.request(method, path, body, headers or {})
            response = connection.getresponse()
            if response.status >= 400:
                raise EngineError(response.status, "Docker: " + message_in(response))
            yield response
        except (http.client.HTTPException, ConnectionError, socket.timeout) as error:
            raise self.no_answer(error)
        finally:
            connection.close()

    def ask(self, request: str, document: Document | None = None) -> Any:
        body = None if document is None else json.dumps(document).encode()
        with self.open(request, body, {"Content-Type": "application/json"}) as response:
            return json.loads(response.read() or b"null")

    def find(self, request: str) -> Any:
        """None if there is no such object."""
        try:
            return self.ask(request)
        except EngineError as error:
            if error.code != 404:
                raise
        return None

    def follow(self, request: str, body: Iterable[bytes] | None, headers: dict[str, str]) -> None:
        """For a request whose failure may come as a line of an answer with status 200."""
        with self.patient.open(request, body, headers) as response:
            for line in response:
                if line.strip() and (problem := json.loads(line).get("error")):
                    raise EngineError(500, f"Docker: {problem}")

    def await_start(self) -> None:
        """A new node starts its engine and its receiver at once."""
        deadline = time.monotonic() + START_TIMEOUT_S
        while True:
            try:
                self.ask("GET /version")
                return
            except EngineError:
                if time.monotonic() > deadline:
                    raise
            time.sleep(0.1)

    # ---- Images ----

    def find_image(self, name: str) -> Document | None:
        image: Document | None = self.find(f"GET /images/{quote(name, '/:@')}/json")
        return image

    def remove_image(self, name: str) -> None:
        """Nothing depends on it: the engine keeps an image that a container has."""
        with suppress(EngineError):
            self.ask(f"DELETE /images/{quote(name, '/:@')}")

    # ---- Containers ----

    def create_container(self, name: str, definition: Document) -> str:
        """Returns its id. One that an interrupted predecessor has left under this name is removed first."""
        self.remove_container(name)
        return str(self.ask(f"POST /containers/create?name={quote(name)}", definition)["Id"])

    def remove_container(self, name: str) -> None:
        """Kills it, and returns when it is gone, with its unnamed volumes."""
        try:
            self.find(f"DELETE /containers/{name}?force=1&v=1")
        except EngineError as error:
            if error.code != 409:  # The engine is removing it already.
                raise
            self.find(f"POST /containers/{name}/wait?condition=removed")

    def find_path(self, container: str, path: str) -> Document | None:
        """Describes a link itself, and has the path to which it leads as `linkTarget`."""
        try:
            with self.open(f"HEAD /containers/{container}/archive?path={quote(path)}") as response:
                return dict(json.loads(base64.b64decode(response.headers["X-Docker-Container-Path-Stat"])))
        except EngineError as error:
            if error.code != 404:
                raise
        return None

    def has_path(self, container: str, path: str) -> bool:
        return self.find_path(container, path) is not None

    def unpack(self, container: str, directory: str, archive: Iterable[bytes]) -> None:
        with self.patient.open(f"PUT /containers/{container}/archive?path={quote(directory)}", archive,
                               {"Content-Type": "application/x-tar"}):
            pass
