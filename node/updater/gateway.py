"""Tells the gateway of a load balancer, if the node has one, to hold requests, to drain, and to serve again."""
import os
import socket
import subprocess
from contextlib import ExitStack
from typing import Any

from .accounts import uid_of
from .node import GATEWAY, SHIPPING, USERS, control_directory, has_systemd, spawn, stem
from .processes import change, programs, running

ANSWER_S = 40  # The gateway waits 30 s for the requests that are open.
HOLD_S = 60  # The sender may have ended before it has restarted the programs.


def prepare_control() -> None:
    """The gateway makes its socket in a directory that only its account, and root, may enter."""
    if GATEWAY in USERS:
        directory = control_directory()
        os.makedirs(directory, 0o700, exist_ok=True)
        os.chmod(directory, 0o700)
        os.chown(directory, uid_of(GATEWAY), -1)


def prepare_certificates(settings: Any) -> None:
    """The gateway keeps what it has ordered outside of the data. For a unit of systemd, %c is read-only."""
    if settings.get("has_acme"):
        path = SHIPPING + "/certificates"
        directory = f"/var/lib/{stem()}-gateway" if has_systemd() else path
        os.makedirs(directory, 0o700, exist_ok=True)
        os.chmod(directory, 0o700)
        subprocess.call(["chown", "-fhR", str(uid_of(GATEWAY)), directory])  # It may have had another account.
        if not os.path.lexists(path):
            os.symlink(directory, path)


def tell_gateway(word: str, stack: ExitStack) -> str:
    """The answer; empty if no gateway runs. The connection lasts until `stack` ends."""
    connection = stack.enter_context(socket.socket(socket.AF_UNIX))
    connection.settimeout(ANSWER_S)
    try:
        directory = os.open(control_directory(), os.O_PATH)  # A socket's path may have only 107 bytes.
        stack.callback(os.close, directory)
        connection.connect(f"/proc/self/fd/{directory}/control")
        connection.sendall(word.encode() + b"\n")
        with connection.makefile("rb") as answer:
            return answer.readline(100).decode(errors="replace").strip()
    except (FileNotFoundError, ConnectionError):
        return ""
    except socket.timeout:
        return "late"


def ask_gateway(word: str) -> str:
    with ExitStack() as stack:
        answer = tell_gateway(word, stack) if GATEWAY in USERS else ""
    return answer


def drain() -> bool:
    """Whether it is drained. The gateway that runs may have been started with another time than the settings have."""
    command = programs.get(GATEWAY, {}).get("command", [])
    seconds = command[command.index("--drain") + 1] if "--drain" in command else ""
    return ask_gateway(f"drain {seconds}".strip()) in ("drained", "")


def end_drain() -> None:
    ask_gateway("serve")


def await_successors(processes: dict[str, Any], stack: ExitStack) -> None:
    with stack, change:
        change.wait_for(lambda: all(running.get(name) is not old for name, old in processes.items()), HOLD_S)


def hold(names: list[str]) -> None:
    """Returns when no request is open. New ones wait until these services have been started again, by whomever."""
    processes = {name: running[name] for name in names if name in running and name in USERS and name != GATEWAY}
    if processes and GATEWAY in USERS:
        with ExitStack() as stack:
            tell_gateway("hold", stack)
            spawn(await_successors, processes, stack.pop_all())
