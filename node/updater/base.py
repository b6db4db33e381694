"""What all modules use: refusals, documents, files and sockets."""
from __future__ import annotations

import dataclasses
import hashlib
import json
import os
import select
import socket
import struct
import subprocess
import threading
from contextlib import suppress
from typing import Any, Callable, Mapping, TypeVar

BLOCK = 1 << 18

Document = Mapping[str, Any]  # a JSON object before it is parsed
Answer = tuple[int, object]  # an HTTP status and its JSON
Tell = Callable[[str], None]  # gets a text on what is running
T = TypeVar("T")


class Refusal(Exception):
    """An answer other than 200. `output` is what a command that has failed wrote last, and `step` names it."""

    def __init__(self, status: int, message: str, output: str | None = None, step: str | None = None) -> None:
        self.status, self.message, self.output, self.step = status, message, output, step

    def answer(self) -> Answer:
        members = {"message": self.message, "output": self.output, "step": self.step}
        return self.status, {name: value for name, value in members.items() if value is not None}


def require(condition: object, message: str, status: int = 422) -> None:
    if not condition:
        raise Refusal(status, message)


def last_lines(text: str, count: int) -> str:
    return "\n".join(text.splitlines()[-count:])


# ---- Documents ----

def parse(kind: type[T], document: Document, /, **nested: object) -> T:
    """Makes a dataclass, and ignores the members of later releases. nested: members that are parsed already."""
    known = {field.name for field in dataclasses.fields(kind)}
    return kind(**{**{name: value for name, value in document.items() if name in known}, **nested})


def members_of(instance: object) -> dict[str, object]:
    """For `default` of json.dumps: a dataclass, without its members that are None."""
    return {name: value for name, value in vars(instance).items() if value is not None}


def digest_of(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()


def load(name: str) -> Document:
    with suppress(OSError, ValueError), open(name) as file:
        return dict(json.load(file))
    return {}


def save(name: str, value: object) -> None:
    with open(name + ".new", "w") as file:
        json.dump(value, file, default=members_of)
        file.flush()
        os.fsync(file.fileno())
    os.rename(name + ".new", name)
    sync_directory(".")


# ---- Files ----

def read(path: str) -> str:
    with open(path, errors="replace") as file:
        return file.read()


def sync_directory(path: str) -> None:
    directory = os.open(path, os.O_RDONLY)
    os.fsync(directory)
    os.close(directory)


def flush_file_systems(directories: list[str]) -> None:
    """Those that have these directories. A plain `sync` would also wait for the network's and other people's."""
    by_device = {os.stat(path).st_dev: path for path in directories if os.path.isdir(path)}
    result = subprocess.run(["sync", "-f", *by_device.values()], stderr=subprocess.PIPE, text=True, errors="replace")
    require(not result.returncode, f"can't write to the disk: {result.stderr.strip()}", 500)


def try_to_write(name: str, content: bytes) -> None:
    """A full disk must not keep a program from starting."""
    with suppress(OSError):
        with open(name + ".new", "wb") as file:
            file.write(content)
        os.rename(name + ".new", name)


def has_hung_up(descriptor: int) -> bool:
    poll = select.poll()
    poll.register(descriptor, 0)
    return bool(poll.poll(0))


def write_fully(descriptor: int, block: bytes) -> None:
    with suppress(OSError):
        while block:
            select.select([], [descriptor], [])
            block = block[os.write(descriptor, block):]


def remove(path: str) -> None:
    """shutil.rmtree recurses, and so fails in the deepest trees that a manifest can hold."""
    if subprocess.call(["rm", "-rf", path], stderr=subprocess.DEVNULL) and os.getuid():
        subprocess.call(["chmod", "-R", "u+rwX", path])  # Builds may close their directories, as Go does.
        subprocess.call(["rm", "-rf", path])


def empty_directory(path: str) -> None:
    """Creates it if it is missing. If it was removed, a full disk might have no block for another one."""
    with suppress(OSError):
        os.makedirs(path, exist_ok=True)
        for name in os.listdir(path):
            remove(f"{path}/{name}")


# ---- Sockets and threads ----

def listen_at(path: str) -> socket.socket:
    directory = os.open(os.path.dirname(path) or ".", os.O_PATH)  # A socket's path may have only 107 bytes.
    path, listener = f"/proc/self/fd/{directory}/{os.path.basename(path)}", socket.socket(socket.AF_UNIX)
    with suppress(FileNotFoundError):
        os.unlink(path)
    listener.bind(path)
    os.chmod(path, 0o600)
    os.close(directory)
    listener.listen()
    return listener


def peer_of(connection: socket.socket) -> tuple[int, int]:
    """The ids of the process and the user at the other end."""
    pid, uid, _ = struct.unpack("iII", connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))
    return pid, uid


def spawn(function: Callable[..., object], *arguments: object) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()
