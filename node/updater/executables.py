"""Refuses shipped programs that could not start, before anything is switched."""
import os
import re
import sys

from .base import require
from .node import Node
from .processes import Program
from .settings import Settings


def shipped(node: Node, settings: Settings, path: str) -> str:
    """Where a shipped program lies. Empty for others: they may be installed by a command, or be found in a PATH."""
    if f"{path}/".startswith(node.layout.app + "/"):
        path = settings.tree + path[len(node.layout.app):]
    return path if path.startswith(node.layout.trees) or path in node.state.written else ""


def first_line(path: str) -> bytes:
    with open(path, "rb") as file:
        return file.readline(256)


def check_executable(path: str, what: str) -> None:
    require(os.path.isfile(path), what + " does not exist; check the path and the ignore file")
    require(os.stat(path).st_mode & 0o100, what + " is not executable; use chmod +x")
    with open(path, "rb") as file, open(sys.executable, "rb") as python:
        header, own = file.read(20), python.read(20)
    if header.startswith(b"#!"):
        require(not first_line(path).endswith(b"\r\n"), what + " has Windows line endings; save it with LF line "
                                                               "endings")
        return
    require(header[:4] == b"\x7fELF", what + " is neither a program for Linux nor a script that begins with #!")
    # The last two bytes name the architecture. Python may be for a lesser one than the kernel; x86-64 also runs i386.
    of_kernel = {"x86_64": [b">\0", b"\3\0"], "aarch64": [b"\xb7\0"]}.get(os.uname().machine, [])
    require(header[18:] in [own[18:], *of_kernel],
            f"{what} is built for another CPU architecture; build it for {os.uname().machine}")


def check_programs(node: Node, settings: Settings, may_lack: bool) -> None:
    """Refuses a shipped program that no node of this kind can execute."""
    commands = [(name, service.command) for name, service in settings.services.items()]
    for name, command in commands + ([("release", settings.release.command)] if settings.release else []):
        if (path := shipped(node, settings, command[0])) and (os.path.exists(path) or not may_lack):
            check_executable(path, f"{name}: {path.replace(settings.tree, '%p')}")


def check_start(node: Node, settings: Settings, program: Program, what: str, directory: str) -> None:
    """Refuses a program that lacks something at the moment of its start. Until then, a command may still bring it."""
    if program.entry:  # It finds its files in an image.
        return

    path = program.command[0]
    if "/" in path and not settings.has_image and not os.path.exists(os.path.join(directory, path)):
        require(not os.path.isfile(os.path.join(settings.tree, path)),
                f"{what}: there is no {path} in the data directory %d, where programs start; write "
                f"%p/{os.path.normpath(path)}")
    if (path := shipped(node, settings, path)) and (match := re.match(rb"#![ \t]*(/\S+)", first_line(path))):
        require(os.path.exists(match[1]), f"{what}: {path.replace(settings.tree, '%p')} begins with "
                f"#!{match[1].decode(errors='replace')}, which the node does not have")
