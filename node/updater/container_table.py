"""How the containers of a node find each other, without the receiver, which may be restarting.

The working directory is Layout.container_table. A container has a locked directory there, named by its number:

    hub       the process id and the descriptor by which others join its namespaces
    layer     a link to its writable layer
    name      of its service, unless it runs a job or another command
    ready     the same, once other services reach it
    pid       of its first process, from the runtime
    process   the same as a Process, which a later one can't be taken for
"""
from __future__ import annotations

import fcntl
import os
import signal
import subprocess
import time
from contextlib import suppress

from .base import load, parse, read, remove, require
from .entry import tell
from .processes import Process

CONTAINERS_MAX = 253
KILL_S = 10
READY_S = 120  # how long a service waits for another one
# sh -c GUARD NUMBER LAYERS: cleans up when its input ends, so also if its parent is killed.
GUARD = 'read -r _; pid=$(cat "$0/pid") && kill -s KILL -- "-$pid" "$pid"; rm -rf "$1/$0" "$0"'


def lock_directory(path: str, flags: int = 0) -> int:
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | flags)
    except OSError:
        os.close(descriptor)
        raise
    return descriptor


def is_running(name: str) -> bool:
    with suppress(FileNotFoundError):
        try:
            os.close(lock_directory(name, fcntl.LOCK_NB))
        except BlockingIOError:
            return True
    return False


def list_numbers(directory: str = ".") -> list[int]:
    return [int(name) for name in os.listdir(directory) if name.isdigit()]


def list_members() -> list[int]:
    """The containers that run. The caller holds the lock of the working directory."""
    return [number for number in list_numbers() if is_running(str(number))]


def remove_abandoned(number: int) -> None:
    """After a power cut, or if the guard was killed too. The container must not share its volumes with a new one."""
    if document := load(f"{number}/process"):
        process = parse(Process, document)
        process.send(signal.SIGKILL)
        deadline = time.monotonic() + KILL_S
        while process.is_alive() and time.monotonic() < deadline:
            time.sleep(0.01)
    remove(str(number))


def take_number(members: list[int], layers: str) -> tuple[int, subprocess.Popen[bytes]]:
    """Also returns the guard, which holds the directory's lock. layers: has a directory with each number too."""
    for number in set(list_numbers()) - set(members):
        remove_abandoned(number)
    for number in set(list_numbers(layers)) - set(members):
        remove(f"{layers}/{number}")
    require(len(members) < CONTAINERS_MAX, f"the node already has the maximum of {CONTAINERS_MAX} containers")

    number = min(set(range(1, CONTAINERS_MAX + 1)) - set(members))
    os.mkdir(str(number), 0o700)
    return number, subprocess.Popen(["/bin/sh", "-c", GUARD, str(number), layers], stdin=subprocess.PIPE,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, env={"PATH": os.defpath},
                                    pass_fds=[lock_directory(str(number))], start_new_session=True)


def open_hub(members: list[int]) -> tuple[int, int] | None:
    """Descriptors of the hub, and of the user namespace in which its containers have been started."""
    for number in members:
        with suppress(OSError, ValueError):
            pid, descriptor = read(f"{number}/hub").split()
            return os.open(f"/proc/{pid}/fd/{descriptor}", os.O_RDONLY), os.open(f"/proc/{pid}/ns/user", os.O_RDONLY)
    return None


def await_services(names: list[str]) -> None:
    """A signal ends the wait, and this process."""
    deadline, missing, has_told = time.monotonic() + READY_S, set(names), False
    while missing and time.monotonic() < deadline:
        lock = lock_directory(".")
        for number in list_members():
            with suppress(OSError):
                missing.discard(read(f"{number}/ready"))
        os.close(lock)

        if missing and not has_told:
            has_told = True
            tell(f"waiting for {' and '.join(sorted(missing))} to listen on a port")
        time.sleep(0.1 * bool(missing))

    if missing:
        tell(f"starting after {READY_S} s without {' and '.join(sorted(missing))}")
