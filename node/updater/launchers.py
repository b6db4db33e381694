"""Hands the launchers their programs, and ends those that are outdated."""
from __future__ import annotations

import marshal
import os
import signal
import socket
import subprocess
import time
from contextlib import suppress
from dataclasses import replace
from typing import Optional

from .base import Refusal, listen_at, peer_of, spawn
from .database import Reply, await_database, database_output, give_database, relay_port
from .layout import CACHE, DATABASE, Layout
from .memory import rank_service
from .node import Node
from .processes import Process, Program, identity
from .settings import Service

RESUMPTION_S = 3
CACHE_START_S = 60
DATABASE_SILENCE_S = 60

Outdated = dict[str, Optional[Process]]  # the services that have to start, each with what it has started last


def master_script(layout: Layout) -> str:
    """A copy of master.py that services can read."""
    return layout.shipping + "/keeper.py"


def master_socket(layout: Layout, service: str) -> str:
    return f"{layout.shipping}/{service}.keeper"


def launch_of(layout: Layout, program: Program) -> tuple[list[str], dict[str, str]]:
    """The command and the variables. A service that overlaps becomes a master process, which asks for them itself."""
    if program.ports:
        return ["python3", "-I", "-S", master_script(layout), "run-versions", master_socket(layout, program.name),
                "systemd" if layout.has_systemd and not program.container else "other"], {}
    command = program.command_in(program.directory) if program.directory else program.entry + program.command
    return command, program.variables


def serve_launcher(node: Node, name: str, listener: socket.socket) -> None:
    table = node.processes
    while True:
        with suppress(OSError), listener.accept()[0] as connection:
            pid, uid = peer_of(connection)
            with table.change:
                table.change.wait_for(lambda: name in table.programs and name not in table.suspended)
                program, who = table.programs[name], identity(pid)
                if who[:1] != [uid]:  # The launcher has ended, and its number may be another's.
                    continue
                table.note(name, Process(pid, who, program.tree, program.stamp, None, program.mounted_tree or None))
            rank_service(node.layout, name, pid)
            if name == DATABASE:
                give_database(node)
            elif program.stops_before == DATABASE:
                await_database(node, lambda: table.running[name].is_alive())
            if program.tree and not program.container:
                node.accounts.reclaim_data()
            connection.settimeout(10)
            connection.sendall(marshal.dumps(launch_of(node.layout, program)))


def give_sockets(node: Node) -> None:
    """Each service has a socket that only its account, and root, may open."""
    for name, account in node.accounts.of_service.items():
        os.chown(f"{node.layout.shipping}/{name}.socket", account.pw_uid, -1)


def listen_for_launchers(node: Node) -> None:
    for name in node.layout.users:
        spawn(serve_launcher, node, name, listen_at(f"{node.layout.shipping}/{name}.socket"))
    give_sockets(node)


def offer(node: Node, wanted: dict[str, Program]) -> Outdated:
    table = node.processes
    with table.change:
        table.offer(wanted)
        return {name: table.running.get(name) for name in node.layout.users if not table.is_current(name)}


def begin_restart(layout: Layout, service: Service, process: Process | None) -> int:
    """Returns the seconds that the supervisor gets for the new start; 0 if it will make none."""
    # A restart that systemd is asked for does not count as a crash, and does not wait for the pause after one.
    if process and layout.has_systemd and not subprocess.call(
            ["systemctl", "restart", "--no-block", layout.unit(service.name)]):
        return 15
    if process and service.restart != "always":
        return 0
    if not process or not process.is_alive():
        return 3
    process.send(service.stop_number)
    return 15


def restart(node: Node, outdated: Outdated) -> tuple[list[str], list[str]]:
    """Ends the outdated programs at the same time, and waits until their supervisors have started the new ones.

    Returns the services that have been restarted, and those that the sender has to restart.
    """
    table, now, waits = node.processes, time.monotonic(), {}
    for name, process in outdated.items():
        service = table.programs.get(name) or Service(name, [])
        if start_s := begin_restart(node.layout, service, process):
            waits[name] = now + service.stop_timeout_s(node.layout), start_s
    ended = dict.fromkeys(waits, now)
    while waits:
        time.sleep(0.01)
        now = time.monotonic()
        for name, (kill_at, start_s) in list(waits.items()):
            process = outdated[name]
            if process and process.is_alive() and now < kill_at + 15:
                ended[name] = now
                if now > kill_at:
                    process.send(signal.SIGKILL)
                    if name == CACHE:
                        node.warn("the cache did not stop in time and was killed, so its last writes may be lost")
            elif name not in table.programs or table.is_current(name) or now > ended[name] + start_s:
                del waits[name]
    names = [name for name in outdated if name in table.programs]
    left = [name for name in names if outdated[name] and not table.is_current(name)]
    return [name for name in names if name not in left], left


def suspend(node: Node, names: list[str]) -> None:
    """Ends these programs. Their launchers wait until `end_suspension`."""
    table, kill_at = node.processes, {}
    with table.change:
        table.suspended = names

    for name in [name for name in names if name in table.running and table.running[name].is_alive()]:
        process, program = table.running[name], table.programs[name]
        table.note(name, replace(process, stamp=""))  # If no supervisor starts it again, the next shipment does.
        begin_restart(node.layout, replace(program, restart="always"), process)
        kill_at[name] = time.monotonic() + program.stop_timeout_s(node.layout)

    while alive := [name for name in kill_at if table.running[name].is_alive()]:
        for name in alive:
            if time.monotonic() > kill_at[name]:
                table.running[name].send(signal.SIGKILL)
                del kill_at[name]
        time.sleep(0.01)


def end_suspension(node: Node) -> list[str]:
    """Returns the services that have started."""
    table = node.processes
    with table.change:
        names, table.suspended = table.suspended, []
        table.change.notify_all()
        table.change.wait_for(lambda: all(map(table.is_current, names)), RESUMPTION_S)
        return [name for name in names if table.is_current(name)]


def cache_answers(cache: Program) -> bool:
    """Redis refuses PING while it loads its data."""
    address = "127.0.0.1", int(cache.environment["PORT"])
    with suppress(OSError), socket.create_connection(address, 5) as connection, connection.makefile("rb") as answer:
        connection.sendall(f"AUTH {cache.environment['REDISCLI_AUTH']}\r\nPING\r\nQUIT\r\n".encode())
        return b"+PONG" in answer.read(4096)
    return False


def restart_cache(node: Node, wanted: dict[str, Program]) -> None:
    if CACHE in wanted and node.processes.stamp_of(CACHE) not in (None, wanted[CACHE].stamp):
        outdated = offer(node, {**node.processes.programs, CACHE: replace(wanted[CACHE], restart="always")})
        restart(node, {CACHE: outdated.get(CACHE)})

        deadline = time.monotonic() + CACHE_START_S
        while not cache_answers(wanted[CACHE]):
            if time.monotonic() > deadline:
                raise Refusal(422, f"the cache does not respond {CACHE_START_S} s after its restart; see its log")
            time.sleep(0.1)


def start_database(node: Node, wanted: dict[str, Program]) -> None:
    """Waits until the database answers, however long a backup takes to load; but not if it hangs or keeps ending."""
    if DATABASE not in wanted:
        return
    if relay_port(wanted[DATABASE]) and os.path.exists(node.layout.data + "/.database/dump.sql.gz"):
        node.warn("%d/.database/dump.sql.gz comes from a backup made before `uses` was set, and is not loaded into "
                  "the cluster; to get that database, use `deploy --from` with that backup")
    program = replace(wanted[DATABASE], restart="always")  # It can't wait for the sender to restart it.
    if outdated := offer(node, {**node.processes.programs, DATABASE: program}).get(DATABASE):
        restart(node, {DATABASE: outdated})
    seen, alive_at = set(), time.monotonic()

    def goes_on() -> bool:
        nonlocal alive_at
        if process := node.processes.running.get(DATABASE):
            seen.add(process.pid)
            alive_at = time.monotonic() if process.is_alive() else alive_at
        return len(seen) < 4 and time.monotonic() < alive_at + 40

    reply = await_database(node, goes_on, DATABASE_SILENCE_S)
    if reply == Reply.SILENCE:
        raise Refusal(422, f"the database has not responded for {DATABASE_SILENCE_S} s; if it is suspended or hangs, "
                           "restart the deployment with `memories restart`", database_output(node.layout))
    if reply != Reply.READY:
        raise Refusal(422, "the database does not start", database_output(node.layout))
