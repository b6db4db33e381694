"""Starts the new version of a service beside the old one, on the other of its two ports; see master.py.

The state's `slot` says which port serves. It changes when the new version works and its settings are stored. So
whatever runs on the other port after an interruption is only to be retired.
"""
from __future__ import annotations

import json
import os
import pkgutil
import socket
import time
from contextlib import suppress
from dataclasses import dataclass, replace

from .base import Refusal, Tell, last_lines, listen_at, parse, peer_of, require, spawn, try_to_write
from .files import put_files
from .gateway import ask_gateway, retire
from .health import check_problem, listens_on_loopback, takes_connections
from .launchers import master_script, master_socket
from .master import WAKE
from .memory import as_new_version, describe_shortage, explain_misfit, promote_new_version
from .memory_guard import count_kills
from .node import Node
from .processes import Process, Program
from .programs import files_of, is_named, ports_in_turn, programs_of
from .routes import Route, routes_of
from .settings import Overlap, Settings

REPORT_S = 10
LOOPBACK_S = 15  # A program may set itself up on loopback first.


@dataclass(frozen=True)
class Order:
    command: list[str]
    environment: dict[str, str]
    stamp: str
    stop_signal: int
    stop_timeout_s: float


@dataclass(frozen=True)
class Report:
    stamp: str = ""
    code: int | None = None  # None while the version runs; negative for a signal
    output: str = ""


def own_routes(settings: Settings, overlap: Overlap) -> list[Route]:
    return [route for route in routes_of(settings) if route.port == overlap.ports[0]]


def is_worker(program: Program, web: Program) -> bool:
    """Whether the program runs the same files as the service that overlaps, or is that one."""
    return program is web or bool(program.tree) and program.tree == web.tree


def needs_hold(settings: Settings, wanted: dict[str, Program], name: str) -> bool:
    """Whether requests have to wait while this service restarts. They do not for a worker of the one that overlaps."""
    overlap = settings.overlap
    return (not overlap or name == overlap.service or own_routes(settings, overlap) != routes_of(settings)
            or not is_worker(wanted[name], wanted[overlap.service]))


class Versions:
    """The receiver's end of the connections of a master process."""

    def __init__(self, node: Node) -> None:
        self.node, self.table = node, node.processes
        self.listened: set[str] = set()  # the services that have a socket
        # table.change guards the rest.
        self.reporter = 0  # the process that has sent `reports`
        self.reports: dict[int, Report] = {}  # by port
        # For the port that does not serve: nothing, a program to start, or None to keep what runs.
        self.spare: list[Program | None] = [None]

    # ---- The master process ----

    def order_of(self, program: Program, port: int, is_spare: bool) -> Order:
        layout = self.node.layout
        command = program.command_in(program.directory or layout.data)
        return Order(as_new_version(layout, command) if is_spare else command, {**program.variables, "PORT": str(port)},
                     program.stamp, program.stop_number, program.stop_timeout_s(layout))

    def answer(self, name: str, pid: int, reports: dict[int, Report]) -> list[tuple[int, Order | None]]:
        with self.table.change:
            program, master = self.table.programs.get(name), self.table.running.get(name)
            if not program or not program.ports or not master or master.pid != pid:
                return []
            self.reporter, self.reports = pid, reports
            if reports.get(program.ports[0], Report()).stamp == program.stamp != master.stamp:
                self.table.note(name, replace(master, stamp=program.stamp, tree=program.tree,
                                              mounted_tree=program.mounted_tree or None))
            self.table.change.notify_all()
            return [(port, self.order_of(each, port, port != program.ports[0]) if each else None)
                    for port, each in zip(program.ports, [program, *self.spare])]

    def serve(self, name: str, listener: socket.socket) -> None:
        while True:
            with suppress(Exception), listener.accept()[0] as connection, connection.makefile("rb") as stream:
                connection.settimeout(2)
                told = json.loads(stream.readline(1 << 16))
                reports = {int(port): parse(Report, report) for port, report in told.items()}
                orders = self.answer(name, peer_of(connection)[0], reports)
                connection.sendall(json.dumps(orders, default=vars).encode())

    def prepare(self, settings: Settings) -> None:
        """The master process is a part of the updater, whose own file the services can't read."""
        if not settings.overlap:
            return
        name, script = settings.overlap.service, master_script(self.node.layout)
        path = master_socket(self.node.layout, name)
        if name not in self.listened:
            try_to_write(script, pkgutil.get_data(__package__, "master.py") or b"")
            require(os.path.exists(script), f"can't write {script}", 507)
            spawn(self.serve, name, listen_at(path))
            self.listened.add(name)
        os.chown(path, self.node.accounts.uid_of(name), -1)

    def instruct(self, master: Process, *spare: Program | None) -> bool:
        """Returns whether the master process has fetched its orders."""
        with self.table.change:
            self.spare, self.reporter = list(spare), 0
            master.send(WAKE)
            return master.is_alive() and self.table.change.wait_for(lambda: self.reporter == master.pid, REPORT_S)

    def clear_spare(self, name: str) -> bool:
        """Returns whether the service has a master process, and that has only the version that serves."""
        master, program = self.table.running[name], self.table.programs[name]
        deadline = time.monotonic() + program.stop_timeout_s(self.node.layout) + REPORT_S
        while self.instruct(master) and time.monotonic() < deadline:
            with self.table.change:
                if self.table.change.wait_for(lambda: list(self.reports) == program.ports[:1], 0.5):
                    return True
        return False

    # ---- A new version ----

    def can_overlap(self, settings: Settings, overlap: Overlap, wanted: dict[str, Program]) -> bool:
        """Whether an old version serves, and the new one finds all that it needs before the switch.

        That is not so if it reaches its files by %c/app, or if a service with other files, such as a database, changes.
        """
        web, offered = wanted[overlap.service], self.table.programs
        if web.name not in self.table.running or web.name not in offered or offered[web.name].ports != web.ports:
            return False
        if bool(offered[web.name].container) != bool(web.container):  # They can't both write to the data.
            return False
        for name, program in wanted.items():
            may_follow = name in offered and is_worker(program, web)
            if not may_follow and self.table.stamp_of(name) != program.stamp:
                return False
        if is_named(self.node.layout.app, json.dumps([web, settings.files], default=vars, ensure_ascii=False)):
            return False
        return takes_connections(own_routes(settings, overlap)[0].address, web.ports[0]) and self.clear_spare(web.name)

    def fits_twice(self, name: str) -> bool:
        if misfit := explain_misfit(self.node.layout, self.table.running[name].pid):
            self.node.warn(f"{name} is restarted while requests wait, because two versions of it don't fit in "
                           f"memory: {misfit}; add swap, use a larger machine, or set update.overlap: false")
        return not misfit

    def await_health(self, overlap: Overlap, routes: list[Route], master: Process, port: int, tell: Tell) -> bool:
        """False if the master process has ended with its old version."""
        address, host = routes[0].address, self.node.layout.advertised
        checks = [overlap.health, *(route.health for route in routes)]
        deadline, reachable_at = time.monotonic() + overlap.start_timeout_s, time.monotonic()
        kills = count_kills()
        while True:
            problem = next(filter(None, (check_problem(address, port, check, host) for check in checks)), "")
            if problem and listens_on_loopback(port) and not takes_connections(address, port):
                problem = f"the service listens on port {port} of localhost only; make it listen on 0.0.0.0 or on %a"
                tell(problem)
            else:
                reachable_at = time.monotonic()
            if not self.instruct(master, *self.spare):
                return False
            report = self.reports.get(port, Report())
            if report.code is not None:
                why = (f"exited with code {report.code}" if report.code >= 0
                       else f"was terminated by signal {-report.code}")
            elif not problem:
                return True
            elif time.monotonic() > reachable_at + LOOPBACK_S and not overlap.has_start_period:
                why = (f"can't be reached ({problem}; if the service needs more time to start, set "
                       "health.start_period_s)")
            elif time.monotonic() > deadline:
                why = (f"did not become healthy within {overlap.start_timeout_s} s ({problem}; health.start_period_s "
                       "allows more time)")
            else:
                time.sleep(0.1)
                continue
            if count_kills() > kills:
                why += f": {describe_shortage()}; if the memory is enough for one version, set update.overlap: false"
            data = ", and migrations are not rolled back" if self.node.state.settings.release else ""
            raise Refusal(422, f"the new version of {overlap.service} {why}; the previous version keeps serving{data}",
                          last_lines(report.output, 20))

    def start_beside(self, settings: Settings, wanted: dict[str, Program], tell: Tell) -> bool:
        """True when the new version works; false if it needs a restart. Call `withdraw` after an exception."""
        if not (overlap := settings.overlap) or not self.can_overlap(settings, overlap, wanted):
            return False
        if not self.fits_twice(overlap.service):
            return False

        name, port, routes = overlap.service, ports_in_turn(self.node, overlap)[1], own_routes(settings, overlap)
        require(not takes_connections(routes[0].address, port),
                f"the new version of {name} needs port {port}, which is in use; free it, or turn update.overlap off")
        master = self.table.running[name]
        if self.instruct(master, wanted[name]) and self.await_health(overlap, routes, master, port, tell):
            return True
        self.withdraw()
        return False

    def withdraw(self) -> None:
        if any(self.spare) and (overlap := self.node.state.settings.overlap):
            self.clear_spare(overlap.service)

    def retire_spare(self, overlap: Overlap) -> None:
        """Lets the version that does not serve finish its requests, and ends it."""
        node = self.node
        promote_new_version(node.layout, self.table.running[overlap.service].pid)
        put_files(node, files_of(node, node.state.settings))
        retire(node, overlap.service, ports_in_turn(node, overlap)[1])
        self.clear_spare(overlap.service)

    def hand_over(self, holds_requests: bool = False) -> None:
        """After start_beside, with the settings stored. The old version serves until the gateway uses the new one."""
        node, settings = self.node, self.node.state.settings
        assert settings.overlap
        with node.changing() as state:
            state.slot = 1 - state.slot
        with self.table.change:
            self.table.offer(programs_of(node, settings))
            self.instruct(self.table.running[settings.overlap.service], None)
        if not holds_requests:  # else the gateway uses neither
            put_files(node, files_of(node, settings, served_ports=2))
            ask_gateway(node.layout, f"await {ports_in_turn(node, settings.overlap)[0]}")
        self.retire_spare(settings.overlap)

    def finish_interrupted(self) -> None:
        with self.node.update_lock:
            overlap = self.node.state.settings.overlap
            master = self.table.running.get(overlap.service) if overlap else None
            if overlap and master and self.instruct(master, None) and len(self.reports) > 1:
                self.retire_spare(overlap)
