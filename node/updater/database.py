"""What node/postgresql can't do under its own account: getting its files back, and making its clients wait."""
import math
import os
import socket
import stat
import struct
import time
from contextlib import suppress
from enum import Enum, auto
from typing import Callable

from .base import last_lines, try_to_write
from .layout import DATABASE, Layout
from .node import Node
from .processes import Program


def relay_port(program: Program) -> int:
    """If the service only leads to a cluster of `uses`; else 0."""
    return int(program.environment["PGPORT"]) if "relay" in program.command else 0


def give_database(node: Node) -> None:
    """Restored files have the ids of another node, or were given to all services. No link is followed.

    The directory itself comes last, and so tells that all is done.
    """
    if DATABASE not in node.accounts.of_service:
        return
    home, owner = node.layout.data + "/.database", (node.accounts.uid_of(DATABASE), node.accounts.group)
    with suppress(FileExistsError):
        os.mkdir(home, 0o700)
    info = os.lstat(home)
    if (info.st_uid, info.st_gid) == owner and not info.st_mode & 0o67:
        return
    for _, _, files, parent in os.fwalk(home, topdown=False):
        for name in [*files, "."]:
            descriptor = os.open(name, os.O_PATH | os.O_NOFOLLOW, dir_fd=parent)
            try:
                info, path = os.fstat(descriptor), f"/proc/self/fd/{descriptor}"
                if name == "." or stat.S_ISREG(info.st_mode) and info.st_nlink == 1:
                    os.chown(path, *owner)
                    os.chmod(path, info.st_mode & 0o700)
            finally:
                os.close(descriptor)


def keep_postgresql(layout: Layout) -> None:
    """For a cloud's node whose bootstrap is older than node/scripts/reliance.sh, or has no room for it."""
    path = "/etc/apt/apt.conf.d/memories"
    if layout.has_systemd and layout.stem == "memories" and not os.path.exists(path):
        try_to_write(path, b'APT::NeverAutoRemove:: "^postgresql-";\n')


class Reply(Enum):
    READY = auto()
    NOT_YET = auto()
    SILENCE = auto()  # The server's socket is open, but nobody serves it.


def ask_database(node: Node) -> Reply:
    """Sends the StartupMessage of PostgreSQL's protocol 3.0. One that starts or stops answers with the code 57P03."""
    if (program := node.processes.programs.get(DATABASE)) and relay_port(program):
        with socket.socket() as connection:  # the programs start also while the cluster is away
            return Reply.NOT_YET if connection.connect_ex(("127.0.0.1", relay_port(program))) else Reply.READY
    parameters = b"user\0app\0\0"
    with suppress(OSError), socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(5)
        try:
            connection.connect(node.layout.database_sockets + "/.s.PGSQL.5432")
            connection.sendall(struct.pack("!IHH", 8 + len(parameters), 3, 0) + parameters)
            answer = connection.recv(4096)
        except (socket.timeout, BlockingIOError):  # The second means that the socket's queue is full.
            return Reply.SILENCE
        if answer and b"\0C57P03\0" not in answer:
            return Reply.READY
    return Reply.NOT_YET


def await_database(node: Node, goes_on: Callable[[], bool], silence_s: float = math.inf) -> Reply:
    """Returns the last reply: when it is READY, `goes_on` returns False, or the silence has lasted so long."""
    heard_at = time.monotonic()
    while DATABASE in node.layout.users and (reply := ask_database(node)) != Reply.READY:
        if reply != Reply.SILENCE:
            heard_at = time.monotonic()
        if not goes_on() or time.monotonic() > heard_at + silence_s:
            return reply
        time.sleep(0.1)
    return Reply.READY


def database_output(layout: Layout) -> str:
    """The end of the database's log."""
    path = f"{layout.log}/{DATABASE}.log"
    with suppress(OSError), open(os.open(path, os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        file.seek(max(0, file.seek(0, os.SEEK_END) - 4096))
        return last_lines(file.read(4096).decode(errors="replace"), 10)
    return ""
