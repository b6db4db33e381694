"""Carries TCP connections between the node's network and a container's.

A relay's listeners are made in one network, and its thread runs in another, so it connects there. It has no thread
for each connection, since a unit's tasks are limited.
"""
from __future__ import annotations

import errno
import os
import re
import selectors
import socket
import struct
import time
from contextlib import suppress
from typing import IO, Callable

BLOCK_BYTES = 1 << 16
LOOK_S_MIN, LOOK_S_MAX = 0.02, 2
RESET_AT_CLOSE = struct.pack("ii", 1, 0)

Address = tuple[str, int]


def bind_port(address: str, port: int) -> socket.socket:
    """The socket does not listen yet. An empty address means all, of both families."""
    is_dual = not address and socket.has_dualstack_ipv6()
    listener = socket.socket(socket.AF_INET6 if is_dual else socket.AF_INET)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    if is_dual:
        listener.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
    listener.setblocking(False)

    try:
        listener.bind((address, port))
    except OSError as error:
        raise OSError(error.errno, f"can't listen on port {port}: {error.strerror}")
    return listener


def open_socket_tables() -> list[IO[str]]:
    """They keep showing the network of the thread that has opened them."""
    return [open(path) for path in ("/proc/thread-self/net/tcp", "/proc/thread-self/net/tcp6") if os.path.exists(path)]


def listening_ports(tables: list[IO[str]]) -> dict[int, bool]:
    """Each with whether others than loopback reach it."""
    ports: dict[int, bool] = {}
    for table in tables:
        table.seek(0)
        for address, port in re.findall(r": (\w+):(\w{4}) \S+ 0A ", table.read()):
            is_loopback = address.endswith("0100007F") or address == "0" * 24 + "01000000"
            ports[int(port, 16)] = ports.get(int(port, 16), False) or not is_loopback
    return ports


def begin_connection(target: Address, device: str) -> socket.socket | None:
    with suppress(OSError):
        connection = socket.socket()
        connection.setblocking(False)
        if device:
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, device.encode())
        if connection.connect_ex(target) in (0, errno.EINPROGRESS):
            return connection
        connection.close()
    return None


def reset(connection: socket.socket) -> None:
    """An orderly end would make a cut answer look whole."""
    with suppress(OSError):
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, RESET_AT_CLOSE)
    connection.close()


class End:
    def __init__(self, connection: socket.socket) -> None:
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.connection = connection
        self.other = self
        self.waiting = b""  # to be sent here
        self.has_ended = False  # nothing more is received from here
        self.is_cut = False  # sending has failed
        self.watched = 0

    def wanted(self) -> int:
        reads = not self.has_ended and not self.other.waiting
        return selectors.EVENT_READ * reads | selectors.EVENT_WRITE * bool(self.waiting)

    def send(self) -> None:
        """A program may answer before it has read its request, and close. Its answer is still to be received."""
        try:
            self.waiting = self.waiting[self.connection.send(self.waiting):]
        except BlockingIOError:
            pass
        except OSError:
            self.waiting, self.is_cut = b"", True

    def receive(self) -> None:
        with suppress(BlockingIOError):
            self.other.waiting = self.connection.recv(BLOCK_BYTES)
            if self.other.waiting:
                return self.other.send()

            if self.is_cut:
                raise ConnectionResetError
            self.has_ended = True
            with suppress(OSError):
                self.other.connection.shutdown(socket.SHUT_WR)


class Relay:
    def __init__(self, device: str = "") -> None:
        self.device = device  # by which its connections leave
        self.selector = selectors.DefaultSelector()
        self.held: list[tuple[socket.socket, Address]] = []
        self.open_ends = 0

    def add(self, listener: socket.socket, target: Address) -> None:
        listener.listen(socket.SOMAXCONN)
        self.selector.register(listener, selectors.EVENT_READ, target)

    def add_when_listening(self, listener: socket.socket, target: Address) -> None:
        """A health check that only connects must not pass before the program listens."""
        self.held.append((listener, target))

    def accept(self, listener: socket.socket, target: Address) -> None:
        try:
            client = listener.accept()[0]
        except OSError as error:
            return time.sleep(LOOK_S_MIN if error.errno in (errno.EMFILE, errno.ENFILE) else 0)

        if not (server := begin_connection(target, self.device)):
            return reset(client)

        one, other = End(client), End(server)
        one.other, other.other = other, one
        self.open_ends += 2
        self.watch(one, one.wanted())
        self.watch(other, other.wanted())

    def watch(self, end: End, events: int) -> None:
        if events and not end.watched:
            self.selector.register(end.connection, events, end)
        elif end.watched and not events:
            self.selector.unregister(end.connection)
        elif events != end.watched:
            self.selector.modify(end.connection, events, end)
        end.watched = events

    def close(self, end: End, how: Callable[[socket.socket], None]) -> None:
        for each in end, end.other:
            self.watch(each, 0)
            how(each.connection)
        self.open_ends -= 2

    def carry(self, end: End, events: int) -> None:
        try:
            if events & selectors.EVENT_WRITE:
                end.send()
            if events & end.wanted() & selectors.EVENT_READ:
                end.receive()
        except OSError:
            return self.close(end, reset)

        if end.has_ended and end.other.has_ended:
            return self.close(end, socket.socket.close)
        self.watch(end, end.wanted())
        self.watch(end.other, end.other.wanted())

    def release_held(self, ports: dict[int, bool]) -> None:
        for listener, target in [each for each in self.held if ports.get(each[1][1])]:
            self.held.remove((listener, target))
            self.add(listener, target)

    def run(self, look: Callable[[], bool] | None = None) -> None:
        """look: is called from time to time, until it returns true."""
        began = look_at = time.monotonic()
        while True:
            if look and (now := time.monotonic()) >= look_at:
                look = None if look() else look
                look_at = now + min(max((now - began) / 20, LOOK_S_MIN), LOOK_S_MAX)

            for key, events in self.selector.select(look_at - time.monotonic() if look else None):
                if not isinstance(key.data, End):
                    self.accept(key.fileobj, key.data)  # type: ignore[arg-type]
                elif key.data.watched:
                    self.carry(key.data, events & key.data.watched)
