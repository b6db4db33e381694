"""Tells the node gateway, if there is one, to hold requests, to drain, and to serve again; and limits its log."""
import os
import socket
import subprocess
import time
from contextlib import ExitStack, suppress

from .base import spawn
from .layout import GATEWAY, Layout
from .node import Node
from .processes import Process, ProcessTable
from .settings import Settings

ANSWER_S = 40  # The gateway waits 30 s for the requests that are open.
HOLD_S = 60  # The sender may have ended before it has restarted the programs.
LOG_BYTES_MAX = 50 << 20


def prepare_control(node: Node) -> None:
    """The gateway makes its socket in a directory that only its account, and root, may enter."""
    if GATEWAY in node.layout.users:
        directory = node.layout.gateway_control
        os.makedirs(directory, 0o700, exist_ok=True)
        os.chmod(directory, 0o700)
        os.chown(directory, node.accounts.uid_of(GATEWAY), -1)


def prepare_certificates(node: Node, settings: Settings) -> None:
    """The gateway keeps what it has ordered outside of the data. For a unit of systemd, %c is read-only."""
    if settings.has_acme:
        path = node.layout.shipping + "/certificates"
        directory = f"/var/lib/{node.layout.stem}-gateway" if node.layout.has_systemd else path
        os.makedirs(directory, 0o700, exist_ok=True)
        os.chmod(directory, 0o700)
        # The gateway may have had another account.
        subprocess.call(["chown", "-fhR", str(node.accounts.uid_of(GATEWAY)), directory])
        if not os.path.lexists(path):
            os.symlink(directory, path)


def limit_log(layout: Layout) -> None:
    """logrotate's own timer is daily, and a day's requests can fill a disk. memories-node rotates as it writes."""
    while layout.has_systemd:
        time.sleep(10)
        with suppress(OSError):
            if os.path.getsize(f"{layout.log}/{GATEWAY}.log") > LOG_BYTES_MAX:
                subprocess.call(["logrotate", f"/etc/logrotate.d/{layout.stem}"], stderr=subprocess.DEVNULL)


def tell_gateway(layout: Layout, order: str, stack: ExitStack) -> str:
    """The answer; empty if no gateway runs. The connection lasts until `stack` ends."""
    connection = stack.enter_context(socket.socket(socket.AF_UNIX))
    connection.settimeout(ANSWER_S)
    try:
        directory = os.open(layout.gateway_control, os.O_PATH)  # A socket's path may have only 107 bytes.
        stack.callback(os.close, directory)
        connection.connect(f"/proc/self/fd/{directory}/control")
        connection.sendall(order.encode() + b"\n")
        with connection.makefile("rb") as answer:
            return answer.readline(100).decode(errors="replace").strip()
    except (FileNotFoundError, ConnectionError):
        return ""
    except socket.timeout:
        return "late"


def ask_gateway(layout: Layout, order: str) -> str:
    with ExitStack() as stack:
        answer = tell_gateway(layout, order, stack) if GATEWAY in layout.users else ""
    return answer


def drain(node: Node) -> bool:
    """Returns whether the gateway is drained. It may have been started with another time than the settings have."""
    gateway = node.processes.programs.get(GATEWAY)
    command = gateway.command if gateway else []
    seconds = command[command.index("--drain") + 1] if "--drain" in command else ""
    return ask_gateway(node.layout, f"drain {seconds}".strip()) in ("drained", "")


def end_drain(layout: Layout) -> None:
    ask_gateway(layout, "serve")


def await_successors(table: ProcessTable, former: dict[str, Process], stack: ExitStack) -> None:
    with stack, table.change:
        table.change.wait_for(lambda: all(table.running.get(name) is not old for name, old in former.items()), HOLD_S)


def hold(node: Node, names: list[str]) -> None:
    """Returns when no request is open. New ones wait until these services have been started again, by whomever."""
    running, services = node.processes.running, node.layout.users
    former = {name: running[name] for name in names if name in running and name in services and name != GATEWAY}
    if former and GATEWAY in services:
        with ExitStack() as stack:
            tell_gateway(node.layout, "hold", stack)
            spawn(await_successors, node.processes, former, stack.pop_all())
