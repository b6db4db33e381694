"""What the tests of HTTP and of the gateway share: raw connections, certificates, and a look at processes."""
import http.client
import os
import socket
import ssl
import subprocess

from harness import PATIENCE_S, TOKEN, Answer

MIB = 1 << 20
LINES = {"Content-Type": "application/x-ndjson"}


def connect(server, source="127.0.0.1"):
    return socket.create_connection(("127.0.0.1", server.port), PATIENCE_S, (source, 0))


def head(method, path, headers=None, token=TOKEN):
    fields = {"Host": "localhost", **({"Authorization": f"Bearer {token}"} if token else {}), **(headers or {})}
    return "".join([f"{method} {path} HTTP/1.1\r\n", *(f"{n}: {v}\r\n" for n, v in fields.items()), "\r\n"]).encode()


def read_answer(connection):
    with http.client.HTTPResponse(connection) as response:
        response.begin()
        return Answer(response)


def exchange(server, request, source="127.0.0.1"):
    with connect(server, source) as connection:
        connection.sendall(request)
        return read_answer(connection)


def chunked(body):
    pieces = (body[at:at + 50000] for at in range(0, len(body), 50000))
    return b"".join(b"%x\r\n%s\r\n" % (len(piece), piece) for piece in pieces) + b"0\r\n\r\n"


def refusal(answer):
    """The status and code of an error, which must have OpenAI's shape."""
    assert answer.headers["Content-Type"] == "application/json", answer
    assert set(answer.json["error"]) == {"type", "code", "message", "param"}, answer
    return answer.status, answer.json["error"]["code"]


class Identity:
    """A self-signed certificate for a name, as two files and as one."""

    def __init__(self, directory, name):
        self.name = name
        self.certificate, self.key, self.both = (f"{directory}/{name} 'a\" #.{end}" for end in ("crt", "key", "pem"))
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", f"/CN={name}", "-addext", f"subjectAltName=DNS:{name}", "-out", self.certificate,
                        "-keyout", self.key], check=True, capture_output=True)
        with open(self.both, "w") as both, open(self.certificate) as certificate, open(self.key) as key:
            both.write(certificate.read() + key.read())

    def exchange(self, server, request, source="127.0.0.1"):
        """By TLS, with a server that has this identity."""
        context = ssl.create_default_context(cafile=self.certificate)
        with context.wrap_socket(connect(server, source), server_hostname=self.name) as connection:
            connection.sendall(request)
            return read_answer(connection)


def status_of(pid):
    """The fields of /proc/PID/status; none if the process is gone."""
    try:
        with open(f"/proc/{pid}/status") as file:
            return dict(line.rstrip("\n").split(":\t", 1) for line in file if ":\t" in line)
    except (FileNotFoundError, ProcessLookupError):
        return {}


def peak_mib(pid):
    return int(status_of(pid)["VmHWM"].split()[0]) / 1024


def haproxy_of(server):
    """The pid of the server's child, or None."""
    parent = str(server.process.pid)
    return next((int(pid) for pid in os.listdir("/proc") if pid.isdigit() and status_of(pid).get("PPid") == parent),
                None)


def temporary_directories(server):
    return [name for name in os.listdir(server.environment["TMPDIR"]) if name.startswith("memories-server-tmp.")]
