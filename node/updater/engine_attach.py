"""`updater.py attach SOCKET CONTAINER`: starts a container, and stands for its program.

It passes on the standard streams, signals and the terminal's size, and ends with the program's exit code.
"""
from __future__ import annotations

import json
import os
import re
import signal
import socket
import struct
import termios
import tty
from contextlib import suppress
from typing import IO

from .base import BLOCK, spawn, write_fully
from .engine import Engine, EngineError
from .entry import tell

FAILED = 125  # as `docker run` has it
SIGNALS = signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM


def attach(engine: Engine, container: str) -> tuple[socket.socket, IO[bytes]]:
    """The connection, and its reading end behind the answer's header."""
    connection = socket.socket(socket.AF_UNIX)
    connection.connect(engine.path)
    connection.sendall(f"POST /containers/{container}/attach?stream=1&stdin=1&stdout=1&stderr=1 HTTP/1.1\r\n"
                       "Host: docker\r\nConnection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: 0\r\n\r\n".encode())

    answer = connection.makefile("rb")
    status = answer.readline().decode(errors="replace").strip()
    if status.split()[1:2] != ["101"]:
        raise EngineError(500, f"Docker can't attach to the container: {status}")
    while answer.readline().strip():
        pass
    return connection, answer


def copy_input(connection: socket.socket) -> None:
    with suppress(OSError):
        while block := os.read(0, BLOCK):
            connection.sendall(block)
    with suppress(OSError):
        connection.shutdown(socket.SHUT_WR)


def copy_terminal(answer: IO[bytes]) -> None:
    while block := answer.read1(BLOCK):  # type: ignore[attr-defined]
        write_fully(1, block)


def copy_frames(answer: IO[bytes]) -> None:
    """Without a terminal, each piece has a header with its stream and its size."""
    while len(header := answer.read(8)) == 8:
        stream, size = struct.unpack(">B3xI", header)
        write_fully(1 if stream == 1 else 2, answer.read(size))


def pass_signals(engine: Engine, container: str, has_terminal: bool) -> None:
    def send(number: int, _: object) -> None:
        with suppress(EngineError):  # The program has just ended.
            engine.ask(f"POST /containers/{container}/kill?signal={number}")

    def resize(*_: object) -> None:
        with suppress(EngineError, OSError):
            columns, lines = os.get_terminal_size(0)
            engine.ask(f"POST /containers/{container}/resize?w={columns}&h={lines}")

    for number in SIGNALS:
        signal.signal(number, send)
    signal.pthread_sigmask(signal.SIG_UNBLOCK, SIGNALS)

    if has_terminal:
        signal.signal(signal.SIGWINCH, resize)
        resize()


def run(engine: Engine, container: str) -> int:
    config = engine.ask(f"GET /containers/{container}/json")["Config"]
    connection, answer = attach(engine, container)

    # The engine removes the container with its exit code, so the question for that has to come first.
    with Engine(engine.path, None).open(f"POST /containers/{container}/wait?condition=removed") as ending:
        signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)  # They wait until the program can get them.
        engine.ask(f"POST /containers/{container}/start")

        if config["Tty"]:
            tty.setraw(0, termios.TCSANOW)
        pass_signals(engine, container, config["Tty"])  # The terminal gets its size before any input.
        if config["OpenStdin"]:
            spawn(copy_input, connection)

        with suppress(ConnectionResetError):  # The program has not read all of its input.
            (copy_terminal if config["Tty"] else copy_frames)(answer)
        return int(json.loads(ending.read())["StatusCode"])


def run_attached(path: str, container: str) -> int:
    try:
        return run(Engine(path), container)
    except EngineError as error:
        tell(error.message)
        return 127 if re.search("exec: .*(not found|no such file)", error.message) else FAILED
    except (OSError, ValueError) as error:
        tell(f"the connection to the Docker Engine was closed, so the exit code is unknown: {error}")
        return FAILED
