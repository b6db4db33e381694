"""Checks the port of a new version, before the gateway leads to it."""
import http.client
import re
import socket
from contextlib import suppress

from .base import read
from .settings import Check

INTERIM_ANSWERS_MAX = 100
PROXY_LOCAL = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0"  # the header of the PROXY protocol, version 2, without a client


def final_status(connection: socket.socket) -> int:
    """http.client would take an interim answer, such as 103 Early Hints, for the last one."""
    with connection.makefile("rb") as answer:
        for _ in range(INTERIM_ANSWERS_MAX):
            if not (match := re.match(rb"HTTP/1\.\d +(\d{3})\s", answer.readline(1 << 16))):
                break
            http.client.parse_headers(answer)
            if int(match[1]) >= 200:
                with suppress(OSError):  # Servers complain of a client that leaves before the body.
                    answer.read1(1 << 16)
                return int(match[1])
    raise http.client.HTTPException


def connect(address: str, port: int, timeout_s: float) -> socket.socket:
    """As the gateway does: on a node of IPv6, whose address has brackets, a program may listen on 0.0.0.0."""
    try:
        return socket.create_connection((address.strip("[]"), port), timeout_s)
    except ConnectionRefusedError:
        if ":" not in address:
            raise
        return socket.create_connection(("127.0.0.1", port), timeout_s)


def takes_connections(address: str, port: int) -> bool:
    return not check_problem(address, port, Check(), "")


def check_problem(address: str, port: int, check: Check, host: str) -> str:
    """Empty if the port passes the check. host: for a check that names none."""
    host = check.check_host or host
    try:
        with connect(address, port, check.timeout_ms / 1000) as connection:
            if not check.check:
                return ""
            connection.sendall((PROXY_LOCAL if check.proxy_protocol else b"") +
                               f"GET {check.check} HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n".encode())
            status = final_status(connection)
            is_well = any(first <= status <= last for first, last in check.passing)
            return "" if is_well else f"GET {check.check} with Host: {host} returns HTTP status {status}"
    except OSError as error:
        return f"{address}:{port} (the port in the variable PORT): {error.strerror or error}"
    except http.client.HTTPException:
        return f"{address}:{port} does not respond with HTTP"


def listens_on_loopback(port: int) -> bool:
    """Whether a socket listens there at 127.0.0.1 or ::1. The kernel prints addresses as little-endian words."""
    table = ""
    for name in "tcp", "tcp6":
        with suppress(OSError):
            table += read("/proc/self/net/" + name)
    return bool(re.search(rf": (0100007F|0{{16}}FFFF00000100007F|0{{24}}01000000):{port:04X} \S+ 0A ", table))
