"""The part of shipping that a node gets with its bootstrap; see docs/internals/shipping.md.

    launch %c NAME [STAND-IN…]   waits for a service's settings, and becomes its program; the stand-in runs meanwhile
    enter %c NAME COMMAND…       runs a command with a service's variables
    serve %c %d %l ADDRESS PORT  lets in the deployment's shipper, and passes its requests to the updater

It has to fit into a cloud's user data, so node/strip.awk takes out the comments, which may change freely. Each change
of its code restarts users' nodes. All that need not be here is in node/updater.
"""
import _signal  # type: ignore
import _socket
import marshal
import os
import select
import sys
import time


def launch(configuration: str, name: str, *stand_in: str) -> None:
    directory = os.open(configuration + "/shipping", os.O_PATH)  # A socket's path may have only 107 bytes.
    child = 0
    while True:
        connection = _socket.socket(_socket.AF_UNIX)
        is_heard = not connection.connect_ex(f"/proc/self/fd/{directory}/{name}.socket")
        if stand_in and not child and not (is_heard and select.select([connection], [], [], 1)[0]):
            _signal.signal(_signal.SIGCHLD, lambda *_: sys.exit(1))
            child = os.posix_spawnp(stand_in[0], stand_in, os.environ)
        try:
            with open(connection.detach(), "rb") as answer:
                command, environment = marshal.loads(answer.read())
            break
        except (OSError, EOFError):  # The receiver has not started yet, or has ended.
            time.sleep(0.2 if child else 0.02)
    if child:
        _signal.signal(_signal.SIGCHLD, _signal.SIG_DFL)
        os.kill(child, _signal.SIGKILL)
        os.waitpid(child, 0)
    become(command, environment)


def enter(configuration: str, name: str, *command: str) -> None:
    """For `memories exec`, as root: runs a command with the variables of a service, if it has got some."""
    try:
        with open(configuration + "/shipping/private/variables", "rb") as file:
            variables = marshal.load(file)
    except (OSError, EOFError):
        variables = {}
    become(list(command), variables.get(name, {}))


def become(command: list[str], environment: dict[str, str]) -> None:
    for number in _signal.SIGPIPE, _signal.SIGXFSZ:  # Python ignores them, and exec would pass that on.
        _signal.signal(number, _signal.SIG_DFL)
    try:
        os.execvpe(command[0], command, {**os.environ, **environment})
    except OSError as error:
        sys.exit(f"memories: can't execute {command[0]}: {error.strerror}")


if sys.argv[1] == "launch":
    launch(*sys.argv[2:])
if sys.argv[1] == "enter":
    enter(*sys.argv[2:])


# ---- The server, for whose imports a launcher does not pay ----

import http.server  # noqa: E402
import io  # noqa: E402
import json  # noqa: E402
import socket  # noqa: E402
import ssl  # noqa: E402
import threading  # noqa: E402
import traceback  # noqa: E402
from contextlib import suppress  # noqa: E402
from typing import Any  # noqa: E402

slots = threading.Semaphore(32)
updater_lock = threading.Lock()
updater: dict[str, Any] = {}  # its names, once it runs, and its text as "source"


def start_updater() -> None:
    with open("updater.py", "rb") as file:
        source = file.read()
    names = {"source": source}
    exec(compile(source, "updater.py", "exec"), names)
    updater.update(names)


def put_updater(source: bytes) -> None:
    """Another one takes a new process, which ends this connection. One that is at work is replaced next time."""
    with updater_lock:
        if source == updater.get("source"):
            return
        with open("updater.new", "wb") as file:
            file.write(source)
            file.flush()
            os.fsync(file.fileno())
        os.rename("updater.new", "updater.py")
        if not updater:
            start_updater()
        elif updater["pause"]():
            os.execv(sys.executable, [sys.executable, "-I", "-S", *sys.argv])


class Body(io.RawIOBase):
    """The body of a request, whether it has a length or comes in chunks."""

    def __init__(self, source: Any, headers: Any) -> None:
        self.source, self.has_chunks = source, "Transfer-Encoding" in headers
        self.left = 0 if self.has_chunks else int(headers.get("Content-Length", 0))

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Any:
        if self.has_chunks and not self.left:
            line = self.source.readline(100).strip() or self.source.readline(100)  # A line end follows each chunk.
            self.left = int(line.split(b";")[0], 16)
            self.has_chunks = self.left != 0
        count = self.left > 0 and self.source.readinto(memoryview(buffer)[:self.left])
        if self.left and not count:
            raise EOFError("the body is cut off")
        self.left -= count
        return int(count)


def response(status: int, document: object) -> bytes:
    text = json.dumps(document)
    return (f"HTTP/1.1 {status} \r\nContent-Type: application/json\r\nContent-Length: {len(text)}\r\n"
            f"Connection: close\r\n\r\n{text}").encode()


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    timeout = 60
    disable_nagle_algorithm = True

    def do_PUT(self) -> None:
        try:
            self.answer(*self.route())
        except Exception as error:
            self.answer(500, {"message": f"the receiver has failed: {error}"})

    do_POST = do_PUT

    def route(self) -> Any:
        body, request = io.BufferedReader(Body(self.rfile, self.headers), 1 << 18), f"{self.command} {self.path}"
        if request == "PUT /v1/updater":
            source = body.read(1 << 20)
            if body.read(1):
                return 413, {"message": "an updater may have 1 MiB"}
            put_updater(source)
            return 200, {}
        return updater["handle"](request, body) if updater else (503, {"message": "there is no updater yet"})

    def answer(self, status: int, document: object) -> None:
        self.wfile.write(response(status, document))
        self.close_connection = True

    def send_error(self, code: int, *_: Any, **__: Any) -> None:
        self.answer(code, {"message": "malformed request"})


def converse(context: ssl.SSLContext, plain: socket.socket) -> None:
    """Nothing that another client than the shipper sends is parsed."""
    with suppress(Exception), plain:
        plain.settimeout(5)  # for the whole handshake
        with context.wrap_socket(plain, server_side=True) as connection:
            certificate: Any = connection.getpeercert()
            names = [value for part in certificate["subject"] for key, value in part if key == "commonName"]
            if names == ["memories shipper"]:
                Handler(connection, ("", 0), None)  # type: ignore[arg-type]
            else:
                connection.sendall(response(403, {"message": "only the shipper is let in"}))
            # To close with unread bytes would reset the connection, and the client might lose the answer.
            connection.settimeout(2)
            deadline = time.monotonic() + 2
            while time.monotonic() < deadline and connection.recv(1 << 14):
                pass
    slots.release()


def listen(address: str, port: int) -> None:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    context.verify_mode = ssl.CERT_REQUIRED
    context.load_verify_locations("ca.crt")
    context.load_cert_chain("node.crt", "node.key")
    with socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET) as server:
        while True:
            plain = server.accept()[0]
            slots.acquire()
            threading.Thread(target=converse, args=(context, plain), daemon=True).start()


def serve(configuration: str, address: str, port: str) -> None:
    os.umask(0o22)
    os.chdir(configuration + "/shipping/private")
    os.chmod(".", 0o700)  # Providers give the files in it to the services. None of these has its program yet.
    try:
        if os.path.exists("updater.py"):
            start_updater()
    except Exception:  # The shipper can send a better one.
        traceback.print_exc()
    while True:
        try:
            listen(address, int(port))
        except OSError as error:
            print(f"can't listen on {address}:{port}: {error}", flush=True)
            if not updater:  # Otherwise the launchers need this process.
                sys.exit(1)
            time.sleep(2)


serve(sys.argv[2], *sys.argv[5:7])
