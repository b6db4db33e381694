"""`run-versions SOCKET SUPERVISOR`: the master process of a service whose versions overlap. They are its children.

To its supervisor it stands for the version that serves: it passes signals on, and ends when and as that one does.
It reports to overlap.py when something has happened, and gets orders in return. It outlives updaters, so these stay:

    report  {PORT: Report}
    orders  [[PORT, Order], …], the first of which serves. Others are stopped. An Order of null is kept, not started

overlap.py has both as classes. This file runs alone and for as long as the service does, so it imports little.
"""
from __future__ import annotations

import json
import os
import signal
import socket
import sys
import threading
import time
from contextlib import suppress

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import NoReturn

WAKE = signal.SIGURG  # There are new orders. A process that does not expect this signal ignores it.
PASSED_ON = (signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGUSR1, signal.SIGUSR2,
             signal.SIGWINCH)
# This shell leads a version's process group, and kills that when the master process has gone, even by SIGKILL.
GUARD = f"trap '' {' '.join(str(int(number)) for number in PASSED_ON)}; read -r _; kill -KILL 0"


class Order:
    def __init__(self, command: list[str], environment: dict[str, str], stamp: str, stop_signal: int,
                 stop_timeout_s: float, **_of_later_releases: object) -> None:
        self.command, self.environment, self.stamp = command, environment, stamp
        self.stop_signal, self.stop_timeout_s = stop_signal, stop_timeout_s


class Version:
    def __init__(self, order: Order) -> None:
        self.order, self.output = order, b""
        self.code: int | None = None
        self.kill_at: float | None = None
        guarded, self.lifeline = os.pipe()
        source, sink = os.pipe()
        self.group = os.posix_spawn("/bin/sh", ["sh", "-c", GUARD], os.environ, setpgroup=0,
                                    file_actions=[(os.POSIX_SPAWN_DUP2, guarded, 0)])
        self.pid = os.posix_spawn(order.command[0], order.command, {**os.environ, **order.environment},
                                  file_actions=[(os.POSIX_SPAWN_DUP2, sink, 1), (os.POSIX_SPAWN_DUP2, sink, 2)],
                                  setpgroup=self.group, setsigmask=(), setsigdef=(signal.SIGPIPE, signal.SIGXFSZ))
        os.close(guarded)
        os.close(sink)
        self.copier = threading.Thread(target=self.copy_output, args=(source,), daemon=True)
        self.copier.start()

    def copy_output(self, source: int) -> None:
        """The log has the lines of both versions, but the error of an update is to show only the new one's."""
        while block := os.read(source, 1 << 16):
            self.output = (self.output + block)[-4096:]
            with suppress(OSError):
                while block:
                    block = block[os.write(1, block):]
        os.close(source)

    def send(self, number: int) -> None:
        if self.code is None:
            os.killpg(self.group, number)
            os.killpg(self.group, signal.SIGCONT)  # A halted process would not see it.

    def begin_stop(self) -> None:
        self.kill_at = self.kill_at or time.monotonic() + self.order.stop_timeout_s

    def stop(self) -> None:
        if self.kill_at is None:
            self.begin_stop()
            self.send(self.order.stop_signal)

    def has_ended(self) -> bool:
        """At a stop, npm and sh end before their children do. These have their time while they keep the output open."""
        if self.kill_at and time.monotonic() >= self.kill_at:
            self.send(signal.SIGKILL)
        elif self.kill_at and self.code is None and self.copier.is_alive():
            return False
        if self.code is None and (end := os.waitpid(self.pid, os.WNOHANG))[0]:
            self.send(signal.SIGKILL)
            self.code = os.waitstatus_to_exitcode(end[1])
            os.waitpid(self.group, 0)
            os.close(self.lifeline)
            self.copier.join(1)  # A child that has left the group may keep the pipe open.
        return self.code is not None


def fetch_orders(path: str, versions: dict[int, Version]) -> dict[int, Order | None] | None:
    """None if the receiver does not answer."""
    told = {port: {"stamp": each.order.stamp, "code": each.code, "output": each.output.decode(errors="replace")}
            for port, each in versions.items()}
    with suppress(OSError, ValueError), socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(2)
        connection.connect(path)
        connection.sendall(json.dumps(told).encode() + b"\n")
        with connection.makefile("rb") as answer:
            return {port: order and Order(**order) for port, order in json.load(answer)}
    return None


def follow_orders(orders: dict[int, Order | None], versions: dict[int, Version]) -> bool:
    """Returns whether there is news to report."""
    before = set(versions)
    for port in before - set(orders):
        versions[port].stop()
        if versions[port].has_ended():
            del versions[port]
    versions.update({port: Version(order) for port, order in orders.items() if order and port not in versions})
    return set(versions) != before


def end_with(code: int) -> NoReturn:
    """A negative code is a signal."""
    if code < 0:
        with suppress(OSError):
            signal.signal(-code, signal.SIG_DFL)
        signal.pthread_sigmask(signal.SIG_UNBLOCK, [-code])
        signal.raise_signal(-code)
    os._exit(code)


def run_versions(path: str, supervisor: str) -> NoReturn:
    awaited = {*PASSED_ON, WAKE, signal.SIGCHLD}
    signal.pthread_sigmask(signal.SIG_BLOCK, awaited)
    directory = os.open(os.path.dirname(path), os.O_PATH)  # A socket's path may have only 107 bytes.
    versions: dict[int, Version] = {}
    serving = 0
    while serving not in [port for port, version in versions.items() if version.has_ended()]:
        orders = fetch_orders(f"/proc/self/fd/{directory}/{os.path.basename(path)}", versions)
        if orders:
            former, serving = serving, next(iter(orders))
            if follow_orders(orders, versions) or serving != former:
                continue
        is_busy = orders is None or any(version.kill_at for version in versions.values())
        event = signal.sigtimedwait(awaited, 0.1) if is_busy else signal.sigwaitinfo(awaited)
        if not event or event.si_signo not in PASSED_ON:
            continue
        if not versions:
            end_with(-event.si_signo)
        for version in versions.values():
            if event.si_signo == version.order.stop_signal:
                version.begin_stop()
            if supervisor != "systemd" or event.si_pid != 1:  # It signals all processes of a unit itself.
                version.send(event.si_signo)
    end_with(versions[serving].code or 0)


if __name__ == "__main__":
    run_versions(sys.argv[2], sys.argv[3])
