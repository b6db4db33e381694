"""Which program each service is to run, and which processes have started."""
from __future__ import annotations

import json
import marshal
import os
import re
import select
import threading
from contextlib import suppress
from dataclasses import dataclass, field
from typing import IO, Callable

from .base import load, members_of, parse, read, try_to_write
from .entry import VARIABLES
from .settings import Service

COMMAND = ""  # in place of a service's name: the command of an update that ran last
# A log is no terminal, so Python would keep what is printed in a buffer. No program is restarted for this variable.
UNBUFFERED = "PYTHONUNBUFFERED", "1"


def open_process(pid: int) -> IO[str]:
    """A pidfd as a file. A Python that was built for old systems, as conda's is, has no function for it."""
    if hasattr(os, "pidfd_open"):
        return open(os.pidfd_open(pid))
    import ctypes
    return open(ctypes.CDLL(None).syscall(434, pid, 0))


def identity(pid: int) -> list[object]:
    """A process's user, start time and boot; empty if it has ended.

    /proc may belong to another namespace, in which the process has another number. A pidfd tells which.
    """
    with suppress(OSError, IndexError, ValueError), open_process(pid) as handle:
        path = "/proc/" + re.findall(r"\nPid:\s(\d+)", read(f"/proc/self/fdinfo/{handle.fileno()}"))[0]
        result = [int(re.findall(r"\nUid:\s(\d+)", read(path + "/status"))[0]),
                  read(path + "/stat").rpartition(")")[2].split()[19], read("/proc/sys/kernel/random/boot_id")]
        return [] if select.select([handle], [], [], 0)[0] else result
    return []


@dataclass(frozen=True)
class Program(Service):
    """A service as it runs on this node."""
    stamp: str = ""  # changes with all that the program has to be restarted for
    tree: str = ""  # the name of the tree that it uses; or the key of the ready image that is the application
    mounted_tree: str = ""  # a container has files of it
    ports: list[int] = field(default_factory=list)  # of the service that overlaps: first the one that serves
    entry: list[str] = field(default_factory=list)  # for an image: the words before the command, see container.py

    @property
    def variables(self) -> dict[str, str]:
        variables = dict([UNBUFFERED, *self.environment.items()])
        return {VARIABLES: json.dumps(variables)} if self.entry else variables

    def command_in(self, directory: str) -> list[str]:
        return ["/bin/sh", "-c", 'cd "$1" && shift && exec "$@"', "memories", directory, *self.entry, *self.command]


@dataclass(frozen=True)
class Process:
    pid: int
    identity: list[object]
    tree: str = ""  # the name of the tree that has to stay while the process lives
    stamp: str | None = None  # of a service's program
    job: str | None = None  # of a runner
    mounted_tree: str | None = None  # has to stay too

    def is_alive(self) -> bool:
        """A program of root may change its user."""
        now = identity(self.pid)
        return bool(now) and now[1:] == self.identity[1:]

    def send(self, number: int) -> None:
        """As the supervisors do, this signals the whole group of a process that leads one."""
        with suppress(OSError):
            if self.is_alive():
                os.kill(-self.pid if os.getpgid(self.pid) == self.pid else self.pid, number)


class ProcessTable:
    def __init__(self, variables_for_root: Callable[[Program], dict[str, str]]) -> None:
        self.variables_for_root = variables_for_root
        self.change = threading.Condition()  # guards the other members, and tells of their changes
        self.programs: dict[str, Program] = {}  # what each launcher gets
        self.suspended: list[str] = []  # the services whose launchers have to wait
        # What has started last: by the name of a service, as COMMAND, or as run/PID for a runner.
        self.running = {name: parse(Process, process) for name, process in load("running.json").items()}

    def note(self, name: str, process: Process) -> None:
        """running.json is for a receiver that is restarted."""
        with self.change:
            self.running[name] = process
            self.change.notify_all()
            try_to_write("running.json", json.dumps(self.running, default=members_of).encode())

    def offer(self, wanted: dict[str, Program]) -> None:
        """From now on the launchers get these programs, and `memories exec` their variables."""
        with self.change:
            self.programs = dict(wanted)
            self.change.notify_all()
            try_to_write("variables", marshal.dumps({name: self.variables_for_root(wanted[name]) for name in wanted}))

    def stamp_of(self, name: str) -> str | None:
        """Of the program that the service has started last."""
        return self.running[name].stamp if name in self.running else None

    def is_current(self, name: str) -> bool:
        program = self.programs.get(name)
        return self.stamp_of(name) == (program.stamp if program else None)

    def alive(self) -> list[Process]:
        return [process for process in list(self.running.values()) if process.is_alive()]
