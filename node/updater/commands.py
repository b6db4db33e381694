"""Runs the commands of an update, as root or under the account of a service."""
from __future__ import annotations

import os
import re
import select
import signal
import subprocess
import time
from contextlib import suppress
from typing import IO, Callable, Iterable

from .base import BLOCK, Refusal, Tell, last_lines
from .build_report import BuildReport
from .memory import describe_shortage, starting_command
from .memory_guard import count_kills
from .node import Node
from .processes import COMMAND, UNBUFFERED, Process, identity, open_process
from .runner import Credentials

TOOL_TIMEOUT_S = 3600


class OutOfMemory(Refusal):
    """Another try would fail too."""


def in_place_of(node: Node, service: str) -> tuple[Credentials, dict[str, str]]:
    """The account and the basic variables of a command for this service; "" is root."""
    accounts, variables = node.accounts, dict([*os.environ.items(), UNBUFFERED])
    if account := accounts.of_service.get(service):
        variables.update(USER=account.pw_name, LOGNAME=account.pw_name, HOME=node.layout.data)
        return Credentials(account.pw_uid, account.pw_gid, accounts.groups_of(account),
                           umask=2 if accounts.owners[1:] else -1), variables
    if accounts.of_service and not service:  # Root must not read its dot files from a directory of the services.
        variables["HOME"] = os.path.abspath("incoming")
    return Credentials(), variables


class Mask:
    """Replaces texts in a stream, also where a read divides one."""

    def __init__(self, texts: Iterable[str]) -> None:
        self.texts, self.held = sorted((text.encode() for text in texts if text), key=len, reverse=True), b""

    def apply(self, block: bytes) -> bytes:
        block = self.held + block
        for text in self.texts:
            block = block.replace(text, b"***")
        begun = [size for text in self.texts for size in range(len(text)) if block.endswith(text[:size])]
        end = len(block) - max(begun, default=0)
        self.held = block[end:]
        return block[:end]


def follow(pipe: IO[bytes], end: IO[str], timeout_s: float, tell: Tell | None,
           must_end: Callable[[], bool] | None, mask: Mask, report: BuildReport | None) -> tuple[bytes, bool]:
    """Copies a command's output to the log. Returns the last of it, and whether the pidfd `end` has told its end."""
    deadline, watched, output = time.monotonic() + timeout_s, [pipe, end], b""
    while (left := deadline - time.monotonic()) > 0 and not (must_end and must_end()):
        ready = select.select(watched, [], [], 0.05 if must_end else left)[0]
        if pipe in ready:
            block = pipe.read(BLOCK)
            watched = watched if block else [end]
            block = mask.apply(block)
            output = (output + block)[-4096:]
            if report:
                report.add(block)
            if tell and (notes := re.findall(rb"(?m)^memories note: ([ -~]{1,200})", output)):
                tell(notes[-1].decode())
            with suppress(OSError):
                os.write(1, block)
        if end in ready:
            return output, True
    return output, False


def run(node: Node, what: str, command: list[str], timeout_s: float, directory: str = "",
        environment: dict[str, str] | None = None, service: str = "", tell: Tell | None = None,
        must_end: Callable[[], bool] | None = None, ends_group: bool = False, stdin: IO[bytes] | None = None,
        hidden: Iterable[str] = (), report: BuildReport | None = None) -> None:
    """The output goes to the receiver's log and to `report`, without the texts in `hidden`.

    tell: gets the notes in it, such as those of install_haproxy.sh. ends_group: also root's children end with it.
    """
    account, variables = in_place_of(node, service)
    kills = count_kills()
    try:
        with starting_command():
            child = subprocess.Popen(command, cwd=directory or node.layout.data, env=variables | (environment or {}),
                                     bufsize=0, stdin=stdin, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                                     start_new_session=True, **vars(account))
    except OSError as error:
        raise Refusal(422, f"{what}: can't execute {command[0]}: {error.strerror}", step=what)
    assert child.stdout
    with child, open_process(child.pid) as end:
        node.processes.note(COMMAND, Process(child.pid, identity(child.pid)))
        output, has_ended = follow(child.stdout, end, timeout_s, tell, must_end, Mask(hidden), report)
        if report:
            report.add(b"\n")
        if service or ends_group or not has_ended:  # Until the wait, no other group can have this number.
            os.killpg(child.pid, signal.SIGKILL)
    if code := child.returncode:
        why = f"timed out after {timeout_s} s" if not has_ended else (
            f"failed with exit code {code}" if code > 0 else f"was terminated by signal {-code}")
        lines = last_lines(output.decode(errors="replace"), 20)
        if count_kills() > kills:
            raise OutOfMemory(422, f"{what} {why}: {describe_shortage()}", lines, what)
        raise Refusal(422, f"{what} {why}", lines, what)


def run_tool(node: Node, *command: str, directory: str = "") -> None:
    """One of the system's programs, such as cp or sync."""
    run(node, command[0], list(command), TOOL_TIMEOUT_S, directory)
