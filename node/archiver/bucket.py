"""What the places in buckets share: requests by HTTPS, their retries and errors, and listings in pages."""
import base64
import hashlib
import http.client
import os
import re
import socket
import ssl
import threading
import time
from abc import abstractmethod
from contextlib import suppress
from typing import Iterator, NamedTuple, Optional
from urllib.parse import quote, urlencode
from xml.etree import ElementTree

from postgresql.server import Failure
from .keys import BucketKeys, in_memory
from .place import RESTIC_FOLDER, Place, Refusal

HTTP_SILENCE_S = 20
HTTP_IDLE_S = 60  # a network may forget an idle connection without telling either end
HTTP_RETRY_PAUSES_S = 0.2, 1, 2, 4, 8
HTTP_RETRY_S = 20  # no attempt begins later
HTTP_PIECE_BYTES = 1 << 16
TRANSIENT_STATUSES = 408, 429, *range(500, 600)
TRANSIENT_CODES = "RequestTimeout", "OperationAborted"
SERVICE_CODE = re.compile(rb'(?:<Code>|"(?:reason|error)": *")([\w.-]{1,64})[<"]')


class HttpRequest(NamedTuple):
    method: str
    target: str
    headers: dict[str, str]
    body: bytes = b""


class HttpAnswer(NamedTuple):
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    def is_success(self) -> bool:
        return 200 <= self.status < 300

    def code(self) -> str:
        """The service's name for the error. Its message is never shown, since that may quote credentials."""
        found = None if self.is_success() else SERVICE_CODE.search(self.body)
        return found[1].decode() if found else ""

    def is_transient(self) -> bool:
        return self.status in TRANSIENT_STATUSES or self.code() in TRANSIENT_CODES

    def content(self, operation: str) -> bytes:
        if self.is_success():
            return self.body

        problem = f"can't {operation}: HTTP {self.status} {self.code()}".rstrip()
        region = self.headers.get("x-amz-bucket-region", "")
        if named := re.search(rb"<Region>([\w-]+)<", self.body):
            region = named[1].decode()
        if region and self.status in (301, 307, 400):
            problem += f"; the bucket's region is {region}"
        raise Failure(problem)


class HttpsClient:
    """Keeps its connections to one host. It follows no redirect, and uses no proxy."""

    def __init__(self, host: str, authorities: str = "") -> None:
        self.host = host
        self.authorities = authorities
        self.context: Optional[ssl.SSLContext] = None
        self.idle: list[tuple[float, http.client.HTTPConnection]] = []
        self.lock = threading.Lock()

    def connect(self) -> http.client.HTTPConnection:
        """As in pgBackRest and restic, the authorities of the keys replace those of the system."""
        if not self.context:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            if self.authorities:
                context.load_verify_locations(cadata=self.authorities)
            else:
                context.load_default_certs()
            self.context = context
        return http.client.HTTPSConnection(self.host, timeout=HTTP_SILENCE_S, context=self.context)

    def take_idle(self) -> Optional[http.client.HTTPConnection]:
        with self.lock:
            while self.idle and self.idle[0][0] < time.monotonic() - HTTP_IDLE_S:
                self.idle.pop(0)[1].close()
            return self.idle.pop()[1] if self.idle else None

    def exchange(self, connection: http.client.HTTPConnection, request: HttpRequest) -> HttpAnswer:
        headers = {"host": self.host, **request.headers}
        if request.method in ("PUT", "POST"):
            headers["content-length"] = str(len(request.body))

        try:
            connection.request(request.method, request.target, headers=headers)
            # The timeout applies to each piece. A service that refuses may answer and hang up before the last one.
            with suppress(ConnectionError, ssl.SSLEOFError):
                for start in range(0, len(request.body), HTTP_PIECE_BYTES):
                    connection.send(request.body[start:start + HTTP_PIECE_BYTES])

            response = connection.getresponse()
            if request.method == "GET" and response.status == 200 and response.length is None and not response.chunked:
                raise http.client.IncompleteRead(b"")  # its end would look like a lost connection
            answer = HttpAnswer(response.status, response.headers, response.read())
        except BaseException:
            connection.close()
            raise

        if not response.will_close:
            with self.lock:
                self.idle.append((time.monotonic(), connection))
        return answer

    def attempt(self, request: HttpRequest) -> HttpAnswer:
        if connection := self.take_idle():
            with suppress(ConnectionError, ssl.SSLError):  # the service has closed it meanwhile
                return self.exchange(connection, request)
        return self.exchange(self.connect(), request)

    def insist(self, request: HttpRequest) -> HttpAnswer:
        deadline = time.monotonic() + HTTP_RETRY_S
        for pause_s in HTTP_RETRY_PAUSES_S:
            try:
                answer = self.attempt(request)
                if not answer.is_transient() or time.monotonic() + pause_s > deadline:
                    return answer
            except (socket.timeout, ssl.SSLCertVerificationError, http.client.InvalidURL):
                raise
            except (OSError, http.client.HTTPException):
                if time.monotonic() + pause_s > deadline:
                    raise
            time.sleep(pause_s)
        return self.attempt(request)

    def send(self, operation: str, request: HttpRequest) -> HttpAnswer:
        """The request may arrive more than once."""
        try:
            return self.insist(request)
        except socket.timeout:
            problem = "the server does not respond"
        except ssl.SSLCertVerificationError as error:
            problem = f"the server's certificate is not trusted: {error.verify_message}"
        except OSError as error:
            problem = error.strerror or "the connection was closed"
        except (ValueError, http.client.InvalidURL):  # their texts quote the request
            problem = "the address or the keys have invalid characters"
        except http.client.HTTPException:
            problem = "the response is incomplete"
        raise Failure(f"can't {operation} at {self.host}: {problem}")


def content_md5(data: bytes) -> str:
    return base64.b64encode(hashlib.md5(data, usedforsecurity=False).digest()).decode()


def sorted_query(parameters: dict[str, str]) -> str:
    """Leaves out empty parameters."""
    return urlencode(sorted(pair for pair in parameters.items() if pair[1]), quote_via=quote)


def parse_xml(body: bytes, root: str) -> ElementTree.Element:
    """Raises ValueError for any other document."""
    with suppress(ElementTree.ParseError):
        document = ElementTree.fromstring(body)
        if document.tag.rpartition("}")[2] == root:
            return document
    raise ValueError(root)


class BucketPlace(Place):
    """An object's key is its whole name in the bucket."""

    client: HttpsClient

    def __init__(self, keys: BucketKeys) -> None:
        super().__init__(keys.address)
        self.keys = keys
        self.bucket = self.url.netloc
        self.authorities_file = ""
        if keys.authorities:
            self.authorities_file = in_memory(keys.authorities)
            self.restic_options = ["--cacert", self.authorities_file]

    # ---- What each service defines ----

    @abstractmethod
    def object_request(self, method: str, key: str, data: bytes) -> HttpRequest:
        """method: GET, PUT or DELETE."""

    @abstractmethod
    def page_request(self, prefix: str, cursor: str) -> HttpRequest:
        """The cursor of the first page is empty."""

    @abstractmethod
    def parse_page(self, body: bytes) -> tuple[list[str], str]:
        """Returns the keys and the next page's cursor, or raises ValueError."""

    @abstractmethod
    def means_absent(self, answer: HttpAnswer) -> bool:
        """Whether the service itself says that the object does not exist."""

    @abstractmethod
    def means_no_bucket(self, answer: HttpAnswer) -> bool:
        """Such a bucket has no archive to list, but its objects don't count as lost."""

    # ---- For the services ----

    def refuse_endpoint(self) -> None:
        if self.keys.has("ENDPOINT", "AZURE_STORAGE_SERVICE_ENDPOINT"):
            raise Refusal(os.EX_NOINPUT, f"an archive at {self.url.scheme}:// does not support a custom endpoint")

    def repository_variables(self, restic_bucket: str, **pgbackrest_options: str) -> dict[str, str]:
        options = {"storage_ca_file": self.authorities_file, **pgbackrest_options}
        variables = {f"PGBACKREST_REPO1_{name.upper()}": value for name, value in options.items() if value}
        return variables | {"RESTIC_REPOSITORY": restic_bucket + self.path_of(RESTIC_FOLDER)}

    # ---- The place ----

    def key_of(self, name: str) -> str:
        return self.path_of(name)[1:]

    def call(self, verb: str, method: str, name: str, data: bytes = b"") -> Optional[bytes]:
        operation = f"{verb} {name}"
        answer = self.client.send(operation, self.object_request(method, self.key_of(name), data))
        if self.means_no_bucket(answer):
            raise Failure(f"can't {operation}: the bucket {self.bucket} does not exist")
        if method != "PUT" and self.means_absent(answer):
            return None
        return answer.content(operation)

    def get(self, name: str) -> Optional[bytes]:
        return self.call("read", "GET", name)

    def put(self, name: str, data: bytes) -> None:
        self.call("write", "PUT", name, data)

    def delete(self, name: str) -> None:
        self.call("delete", "DELETE", name)

    def names(self, prefix: str) -> Iterator[str]:
        operation = f"list {prefix}"
        start = self.key_of(prefix)
        cursor = ""
        while True:
            answer = self.client.send(operation, self.page_request(start, cursor))
            if not cursor and (self.means_absent(answer) or self.means_no_bucket(answer)):
                return

            try:
                keys, following = self.parse_page(answer.content(operation))
            except ValueError:
                raise Failure(f"can't {operation}: the response is not a complete listing") from None
            if following and following == cursor:
                raise Failure(f"can't {operation}: the storage service returned the same page of the listing twice")

            for key in keys:
                if key.startswith(start) and not key.endswith("/"):
                    yield prefix + key[len(start):]
            if not following:
                return
            cursor = following
