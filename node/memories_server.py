#!/usr/bin/env python3
"""memories-server for nodes whose distribution has no package of it: the same options, answers and limits."""
import argparse
import asyncio
import collections
import errno
import http.client
import json
import os
import signal
import socket
import sys
import threading
import time

CONNECTIONS_MAX = 256
ADDRESS_CONNECTIONS_MAX = 64
HEAD_BYTES_MAX = 32768
PIECE_BYTES = 65536

started = time.monotonic()
connections = collections.Counter()  # by the client's address


def fail(text):
    print("memories-server:", text, file=sys.stderr)
    sys.exit(1)


# ---- Options ----

class Parser(argparse.ArgumentParser):
    def error(self, message):
        print(f"memories-server: {message.replace('argument ', '', 1)}\nTry 'memories-server --help'.", file=sys.stderr)
        sys.exit(2)


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def ip_address(text):
    try:
        socket.inet_pton(family_of(text), text)
    except OSError:
        raise argparse.ArgumentTypeError(f"expected an IP address, found: {text}") from None
    return text


def number(least, most):
    def parse(text):
        if not (text.isascii() and text.isdigit() and len(text) < 10 and least <= int(text) <= most):
            raise argparse.ArgumentTypeError(f"expected {least} to {most}, found: {text}")
        return int(text)
    return parse


def parse_options():
    parser = Parser(prog="memories-server", usage="memories-server [OPTION]…", allow_abbrev=False)
    parser.add_argument("--listen", type=ip_address, default="127.0.0.1")
    parser.add_argument("--port", type=number(0, 65535), default=8000)
    parser.add_argument("--request-timeout", type=number(1, 86400), default=10)
    parser.add_argument("--node", default=os.environ.get("MEMORIES_NODE_NAME"))
    for name in ("--deployment", "--role", "--data"):
        parser.add_argument(name)
    parser.add_argument("--check", action="store_true")
    parser.add_argument("--version", action="version", version="memories-server 1.0.0")
    return parser.parse_args()


# ---- Answers ----

def is_usable():
    return not options.data or os.access(options.data, os.R_OK | os.W_OK | os.X_OK)


def answer(path):
    if path == "/healthz":
        return (200, {"status": "ok"}) if is_usable() else (503, {"status": "data directory not writable"})
    if path == "/v1/info":
        return 200, {"deployment": options.deployment, "node": options.node, "role": options.role,
                     "version": "1.0.0", "uptime_s": int(time.monotonic() - started)}
    return 404, {"error": "not found"}


async def send(writer, status, document, is_last, has_body=True):
    body = json.dumps(document, separators=(",", ":")).encode()
    head = [f"HTTP/1.1 {status} {http.client.responses[status]}", "Content-Type: application/json",
            "Cache-Control: no-store", f"Content-Length: {len(body)}"]
    head += ["Allow: GET, HEAD"] * (status == 405) + ["Connection: close"] * is_last
    writer.write("\r\n".join(head + ["", ""]).encode() + body * has_body)
    await writer.drain()


# ---- Requests ----

async def read_head(reader):
    """The lines of a request before its body; none when the client has closed."""
    lines, size = [], 0
    while True:
        line = await reader.readline()  # ValueError: longer than allowed
        size += len(line)
        if size > HEAD_BYTES_MAX:
            raise ValueError("too long")
        if not line.endswith(b"\n"):
            return []
        line = line.rstrip(b"\r\n").decode("latin-1")
        if line:
            lines.append(line)
        elif lines:
            return lines


def parse_head(lines):
    """Method, path, bytes of the body, and whether it is the last request; ValueError: none that we understand."""
    method, target, version = lines[0].split(" ")
    headers = collections.defaultdict(set)
    for line in lines[1:]:
        name, colon, value = line.partition(":")
        if not colon or not name or name != name.strip():
            raise ValueError("no header")
        headers[name.lower()].add(value.strip().lower())
    (length,) = headers["content-length"] or {"0"}
    if not version.startswith("HTTP/1.") or headers["transfer-encoding"] or \
            not (length.isascii() and length.isdigit() and len(length) < 19):
        raise ValueError("no length")
    is_last = "close" in headers["connection"] or version == "HTTP/1.0" and "keep-alive" not in headers["connection"]
    return method, target.split("?")[0], int(length), is_last


async def serve_request(reader, writer):
    """Whether another may follow."""
    try:
        lines = await read_head(reader)
        if not lines:
            return False
        method, path, length, is_last = parse_head(lines)
    except ValueError:
        await send(writer, 400, {"error": "bad request"}, True)
    else:
        if method in ("GET", "HEAD"):
            while length:
                piece = await reader.read(min(length, PIECE_BYTES))
                if not piece:
                    return False
                length -= len(piece)
            await send(writer, *answer(path), is_last, method == "GET")
            return not is_last
        await send(writer, 405, {"error": "method not allowed"}, True)
    # What is still on its way would make the system take back the answer.
    writer.write_eof()
    while await reader.read(PIECE_BYTES):
        pass
    return False


async def serve(reader, writer):
    address = (writer.get_extra_info("peername") or [None])[0]
    connections[address] += 1
    writer.transport.set_write_buffer_limits(0)  # an answer is sent when the system has all of it
    try:
        if connections[address] <= ADDRESS_CONNECTIONS_MAX and sum(connections.values()) <= CONNECTIONS_MAX:
            while await asyncio.wait_for(serve_request(reader, writer), options.request_timeout):
                pass
    except (asyncio.TimeoutError, OSError):
        pass
    finally:
        connections[address] -= 1
        if not connections[address]:
            del connections[address]
        writer.transport.abort()


async def serve_all(listener):
    server = await asyncio.start_server(serve, sock=listener, limit=HEAD_BYTES_MAX)
    await server.serve_forever()


def run(listener):
    try:
        asyncio.run(serve_all(listener))
    finally:
        os._exit(1)  # whoever started it sees that it has ended


# ---- Beginning and end ----

def listen():
    try:
        listener = socket.socket(family_of(options.listen))
        listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        listener.bind((options.listen, options.port))
        listener.listen(socket.SOMAXCONN)
    except OSError as error:
        fail(f"can't listen on {options.listen} port {options.port}: {error.strerror}")
    return listener


def check():
    where = f"{options.listen} port {options.port}"
    try:
        client = http.client.HTTPConnection(options.listen, options.port, timeout=3)
        client.request("GET", "/healthz")
        status = client.getresponse().status
    except (OSError, http.client.HTTPException) as error:
        fail(f"no answer from {where}: {getattr(error, 'strerror', None) or error}")
    if status != 200:
        fail(f"{where} is not well: HTTP/1.1 {status} {http.client.responses.get(status, '')}")


def main():
    if options.check:
        return check()
    if not is_usable():
        fail(f"--data {options.data}: {os.strerror(errno.EACCES if os.path.exists(options.data) else errno.ENOENT)}")
    # Blocked in all threads, so that none is lost: this one waits for them.
    signals = {signal.SIGTERM, signal.SIGINT}
    signal.pthread_sigmask(signal.SIG_BLOCK, signals)
    listener = listen()
    threading.Thread(target=run, args=(listener,), daemon=True).start()
    print(f"memories-server 1.0.0 listens on {options.listen} port {listener.getsockname()[1]} "
          f"(deployment {options.deployment or '-'}, node {options.node or '-'})", file=sys.stderr, flush=True)
    name = signal.Signals(signal.sigwait(signals)).name
    print(f"memories-server: ended by {name} after {int(time.monotonic() - started)} s", file=sys.stderr, flush=True)
    os._exit(0)  # without waiting for clients


options = parse_options()
main()
