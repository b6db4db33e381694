"""What the tests of a node's gateway put around it: targets, a server of DNS, and clients."""
import http.client
import json
import math
import os
import re
import select
import shlex
import signal
import socket
import ssl
import struct
import subprocess
import threading
import time

PATIENCE_S = 120
TEXT = b"<p>The same words, again and again.</p>\n" * 1000
PROXY_SIGNATURE = b"\r\n\r\n\0\r\nQUIT\n"
PROGRAM, SERVER = os.environ["MEMORIES_GATEWAY_PROGRAM"], os.environ["MEMORIES_SERVER_PROGRAM"]


def wait_until(condition):
    end = time.monotonic() + PATIENCE_S
    while not (result := condition()):
        assert time.monotonic() < end, "the condition has not come true"
        time.sleep(0.02)
    return result


def kill_and_await(pid):
    handle = os.pidfd_open(pid)
    os.kill(pid, signal.SIGKILL)
    select.select([handle], [], [])
    os.close(handle)


def bind(host, port):
    """A socket that does not listen keeps its port from strangers, but not from others with SO_REUSEADDR."""
    bound = socket.socket()
    bound.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    bound.bind((host, port))
    return bound


def make_pair(name):
    """A key, and a certificate that it has signed."""
    return subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                           "-subj", f"/CN={name}", "-keyout", "-"], check=True, capture_output=True, text=True).stdout


def in_thread(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread


class Target:
    """Answers HTTP with its name and the headers, and echoes anything else. Some paths do more: /ready tells
    `is_ready`, /slow waits for `may_answer`, /broken says why it fails, /sloppy repeats a header, /mute closes
    without an answer, /die ends the target, /text is long, /drip sends a line and waits for `may_answer`, /upgrade
    becomes an echo, and /events never ends. An answer tells its place among those of its connection."""

    def __init__(self, name, host, port, reads_proxy=False):
        self.name, self.host, self.port, self.reads_proxy = name, host, port, reads_proxy
        self.address = f"{host}:{port}"
        self.is_ready, self.checks, self.checked_host, self.requests = True, 0, None, []
        self.may_answer = threading.Event()
        self.turns_max, self.unread = math.inf, []  # a connection is closed just as a further request comes
        self.listener, self.connections = None, set()

    def start(self):
        self.listener = bind(self.host, self.port)
        self.listener.listen(1024)
        self.acceptor = in_thread(self.accept, self.listener)
        return self

    def kill(self):
        if not self.listener:
            return
        self.listener.shutdown(socket.SHUT_RDWR)
        self.acceptor.join()
        self.listener.close()
        self.listener = None
        for connection in list(self.connections):
            try:
                connection.shutdown(socket.SHUT_RDWR)
            except OSError:
                pass

    def accept(self, listener):
        while True:
            try:
                connection = listener.accept()[0]
            except OSError:
                return
            self.connections.add(connection)
            in_thread(self.serve, connection)

    def serve(self, connection):
        with connection, connection.makefile("rb") as stream:
            try:
                client = self.read_proxy(stream) if self.reads_proxy else None
                turn = 1
                while self.answer(connection, stream, client, turn):
                    turn += 1
            except OSError:
                pass
            self.connections.discard(connection)

    def read_proxy(self, stream):
        head = stream.read(16)
        if head[:12] != PROXY_SIGNATURE:
            raise OSError("not the PROXY protocol")
        addresses = stream.read(struct.unpack("!H", head[14:])[0])
        return socket.inet_ntoa(addresses[:4]) if addresses else None

    def answer(self, connection, stream, client, turn):
        line = stream.readline()
        if not line.endswith(b" HTTP/1.1\r\n"):
            return self.echo(connection, stream, line)
        method, path, _ = line.decode().split()
        headers = http.client.parse_headers(stream)
        body = stream.read(int(headers.get("Content-Length", 0)))
        body = bytearray(body)
        while headers["Transfer-Encoding"] and (line := stream.readline()) != b"0\r\n":
            if not line:
                return False
            body += stream.read(int(line, 16) + 2)[:-2]
        if headers["Transfer-Encoding"]:
            stream.readline()
        if turn > self.turns_max:
            self.unread.append(method)
            return False
        if path == "/ready":
            status = 200 if self.is_ready else 500
            self.checks += 1
            self.checked_host = headers["Host"]
            return connection.sendall(b"HTTP/1.1 %d -\r\nContent-Length: 0\r\n\r\n" % status)
        self.requests.append((method, path))
        if path == "/broken":
            text = b'{"error":"no disk","password":"secret"}'
            return connection.sendall(b"HTTP/1.1 103 -\r\n\r\nHTTP/1.1 500 -\r\nContent-Length: %d\r\n\r\n%s"
                                      % (len(text), text))
        if path == "/sloppy":
            return connection.sendall(b"HTTP/1.1 200 -\r\nContent-Length: 0\r\nContent-Length: 0\r\n\r\n")
        if path == "/mute":
            return False
        if path == "/die":
            return self.kill()
        if path == "/text":
            connection.sendall(b"HTTP/1.1 200 -\r\nContent-Type: text/html\r\nContent-Length: %d\r\n\r\n%s"
                               % (len(TEXT), TEXT))
            return True
        if path == "/drip":
            connection.sendall(b"HTTP/1.1 200 -\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n"
                               b'8\r\n{"a":1}\n\r\n')
            self.may_answer.wait()
            return connection.sendall(b"0\r\n\r\n")
        if path == "/upgrade":
            return self.echo(connection, stream, b"HTTP/1.1 101 -\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
                             b"Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n\r\n")
        if path == "/events":
            return self.echo(connection, stream, b"HTTP/1.1 200 -\r\nContent-Type: text/event-stream; a=b\r\n\r\n:\n\n")
        if path == "/slow":
            self.may_answer.wait()
        text = json.dumps({"name": self.name, "client": client, "bytes": len(body), "turn": turn,
                           **{name.lower(): headers.get_all(name) for name in headers}}).encode()
        connection.sendall(b"HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s" % (len(text), text))
        return True

    def echo(self, connection, stream, data):
        while data:
            connection.sendall(data)
            data = stream.read1()


class TlsTarget(Target):
    def __init__(self, name, host, port, pair_file):
        super().__init__(name, host, port)
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(pair_file)
        self.handshake_delay_s = 0

    def serve(self, connection):
        time.sleep(self.handshake_delay_s)
        self.connections.discard(connection)
        try:
            super().serve(self.context.wrap_socket(connection, server_side=True))
        except OSError:
            pass


class Resolver:
    """At the address of Docker's. Answers each question with `addresses`, or not at all if that is None."""

    def __init__(self):
        self.addresses = []
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.11", 0))
        self.address = "%s:%d" % self.socket.getsockname()
        in_thread(self.serve)

    def serve(self):
        while True:
            query, client = self.socket.recvfrom(512)
            if (addresses := self.addresses) is None:
                continue
            question = query[12:query.index(0, 12) + 5]
            records = (struct.pack("!HHHIH", 0xc00c, 1, 1, 600, 4) + socket.inet_aton(each) for each in addresses)
            head = query[:2] + struct.pack("!5H", 0x8180 if addresses else 0x8183, 1, len(addresses), 0, 0)
            self.socket.sendto(head + question + b"".join(records), client)


class Gateway:
    def __init__(self, directory, *options, program=PROGRAM):
        self.directory = directory
        self.file, self.socket, self.log_file = (f"{directory}/{name}" for name in ("routes.json", "control", "log"))
        with open(self.log_file, "w") as log, open(directory + "/requests", "w") as requests:
            self.process = subprocess.Popen(
                ["setpriv", "--pdeathsig", "KILL", program, "--ingress", self.file, "--port", "0", "--control",
                 self.socket, *options], stdout=requests, stderr=log, env={**os.environ, "TMPDIR": directory})
        self.port = int(wait_until(lambda: re.search(r"port (\d+) \(", self.log()))[1])

    def log(self):
        with open(self.log_file) as log:
            return log.read()

    def logged(self):
        """The fields of each line of the log of requests."""
        with open(self.directory + "/requests") as lines:
            return [dict(field.split("=", 1) for field in shlex.split(line.replace("\\", "/").replace("'", "#27"))[1:])
                    for line in lines if line.endswith("\n")]

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        with open(path + ".new", "w") as file:
            file.write(text)
        os.rename(path + ".new", path)
        return path

    def set(self, *routes, **settings):
        self.write(self.file, json.dumps({"routes": routes, **settings}))

    def get(self, path, **headers):
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)
        connection.request("GET", path, headers={"Connection": "close", **headers})
        with connection.getresponse() as answer:
            return answer.status, json.load(answer)

    def status(self):
        return self.get("/status")[1]

    def await_route(self, **figures):
        wait_until(lambda: any(figures.items() <= route.items() for route in self.status()["routes"]))

    def await_message(self, words):
        wait_until(lambda: words in (self.status()["message"] or ""))

    def command(self, line):
        """The connection, on which the answer comes."""
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(PATIENCE_S)
            connection.connect(self.socket)
            connection.sendall(line.encode() + b"\n")
            return connection.makefile()

    def tell(self, line):
        with self.command(line) as connection:
            return connection.readline().strip()

    def children(self):
        with open(f"/proc/{self.process.pid}/task/{self.process.pid}/children") as file:
            return [int(pid) for pid in file.read().split()]


class Pending:
    """A request that has been sent."""

    def __init__(self, connection, method="GET", path="/", body=None, headers=None):
        self.connection = connection
        connection.request(method, path, body, headers or {})

    def answer(self):
        answer = self.connection.getresponse()
        body = answer.read()
        told = json.loads(body) if answer.status == 200 else {}
        return {**told, "status": answer.status, "closes": answer.will_close}


class Load:
    """Clients that never try again, for the time of a `with`. Half of them write, and half keep their connection."""

    def __init__(self, what, connect):
        self.what, self.connect, self.sent, self.faults = what, connect, 0, []
        self.ending = threading.Event()

    def run(self, method, keeps):
        connection = self.connect()
        while not self.ending.wait(0.02):
            try:
                status = Pending(connection, method, body=b"{}" if method == "POST" else None).answer()["status"]
            except (OSError, http.client.HTTPException) as error:
                status = repr(error)
            if status != 200:
                self.faults.append((method, keeps, status))
            if status != 200 or not keeps:
                connection.close()
            self.sent += 1
        connection.close()

    def advance(self):
        enough = self.sent + 12
        wait_until(lambda: self.sent >= enough)

    def __enter__(self):
        self.threads = [in_thread(self.run, method, keeps) for method in ("GET", "POST") for keeps in (False, True)]
        self.advance()
        return self

    def __exit__(self, kind, *_):
        if not kind:
            self.advance()
        self.ending.set()
        if kind:
            return
        for thread in self.threads:
            thread.join()
        print(f"load: {self.what}: sent {self.sent}, failed {len(self.faults)}", flush=True)
        assert not self.faults, self.faults[:5]
