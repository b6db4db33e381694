"""Tells runner.py how to run jobs and the commands of `memories run`, and keeps the jobs' records."""
from __future__ import annotations

import fcntl
import json
import os
import socket
import sys
import threading
import time
from contextlib import ExitStack, suppress
from dataclasses import replace

from .base import Refusal, listen_at, members_of, parse, peer_of, require, spawn, write_fully
from .commands import in_place_of
from .engine_jobs import create_container, find_obstacle
from .layout import GATEWAY
from .node import Node
from .processes import Process, identity
from .programs import as_command, programs_of
from .release import data_lack_release
from .runner import RUN_REFUSED, RUN_SOCKET, Contained, Credentials, JobRecord, JobResult, Order, Request
from .runner import read_job_record, write_job_record

RESTORE_MARK = "/.memories-restore/kept"  # among the data, until the restored ones are known to work
UPDATE_WAIT_S = 20
MESSAGE_CHARACTERS = 300  # fit into a job's record


def is_being_restored(node: Node) -> bool:
    """Data that were put back by other means wait for their migration too."""
    return os.path.exists(node.layout.data + RESTORE_MARK) or data_lack_release(node)


def obstacle_for(node: Node, name: str) -> str:
    """On a swarm's builder: what the job has to wait for. Otherwise empty."""
    settings = node.state.settings
    job = settings.jobs.get(name)
    return find_obstacle(settings.engine, job.service) if settings.engine and job else ""


def log_for_job(name: str, text: str) -> None:
    write_fully(1, f"job {name}: {text}\n".encode())


# ---- Records ----

def open_record(name: str, stack: ExitStack) -> tuple[int, JobRecord, bool]:
    """Also returns whether the job runs. If it does not, the descriptor has its lock."""
    os.makedirs("jobs", exist_ok=True)
    descriptor = os.open("jobs/" + name, os.O_RDWR | os.O_CREAT, 0o600)
    stack.callback(os.close, descriptor)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return descriptor, read_job_record(descriptor), True
    record = read_job_record(descriptor)
    if record.started_ms is not None:
        why = "was killed, or its node was stopped"
        record = JobRecord(last=JobResult("failed", record.started_ms, message=why))
    return descriptor, record, False


class JobRecords:
    def __init__(self) -> None:
        self.lock = threading.Lock()  # A look at a job's lock takes it for a moment, which must not turn a run away.

    def look_at(self, name: str) -> tuple[JobRecord, bool]:
        """Also returns whether the job runs."""
        with self.lock, ExitStack() as stack:
            descriptor, record, is_running = open_record(name, stack)
            fcntl.flock(descriptor, fcntl.LOCK_UN)  # A child that another thread is starting shares the descriptor.
        return record, is_running

    def claim(self, name: str, stack: ExitStack) -> int:
        with self.lock:
            descriptor, record, is_running = open_record(name, stack)
            require(not is_running, f"job {name} is still running; `memories status` shows when it started")
            write_job_record(descriptor, replace(record, started_ms=int(time.time() * 1000)))
        return descriptor

    def forget(self, name: str) -> bool:
        """Not while the job's last run goes on: if the job comes back, it has to find the lock."""
        with self.lock, ExitStack() as stack:
            if is_over := not open_record(name, stack)[2]:
                os.unlink("jobs/" + name)
        return is_over


# ---- Orders for runners ----

def order_for(node: Node, request: Request) -> Order:
    """The application's service is that of `release`, or the first that uses the tree."""
    layout, settings, name = node.layout, node.state.settings, request.job or ""
    require(settings, "the node has not received its application yet")
    require(not name or name in settings.jobs, f"the node has no job {name} yet")
    require(not name or not is_being_restored(node), "jobs can't run until the restore has finished")
    job = settings.jobs.get(name)
    services = {service: program for service, program in programs_of(node, settings).items() if service != GATEWAY}
    service = (job or request).service or settings.release and settings.release.service or min(
        services, key=lambda each: (each.startswith("memories-"), not services[each].tree))
    require(service in services, f"{service} is not a service of the application, which has: {', '.join(services)}")
    program = services[service]
    if program.entry:
        program = as_command(node, settings, program, (job or request).command, request.in_data)
    account, variables = in_place_of(node, "" if program.entry else service)
    order = Order(name, [*program.entry, *(job or request).command], job.timeout_s if job else 0,
                  bool(request.terminal), account, {**variables, **program.variables},
                  settings.tree if settings.tree_name and not request.in_data else layout.data,
                  program.tree or settings.tree_name, "", is_confined=settings.confine_jobs)
    if not layout.has_systemd:
        return order
    return replace(order, held=f"/etc/systemd/system/{layout.unit('')}.d/held.conf", service_unit=layout.unit(service),
                   unit=f"/etc/systemd/system/{layout.unit('memories-receiver')}")


def order_for_container(node: Node, request: Request, runner: int) -> Order:
    settings = node.state.settings
    assert settings.engine
    job, path = settings.jobs.get(request.job), settings.engine.socket
    container, service = create_container(settings, request, runner)
    return Order(request.job, [sys.executable, "-I", "-S", "updater.py", "attach", path, container],
                 job.timeout_s if job else 0, request.terminal, Credentials(), {}, os.getcwd(), "", "",
                 contained=Contained(path, container, service))


def await_swarm(node: Node, request: Request) -> None:
    """A run that is due waits for as long as it may be late. The caller holds update_lock, which is free meanwhile."""
    began = time.monotonic()
    while obstacle := obstacle_for(node, request.job):
        limit_s = node.state.settings.jobs[request.job].catch_up_s if request.is_due else 0
        require(time.monotonic() < began + limit_s, f"jobs can't start now: {obstacle}")
        node.update_lock.release()
        time.sleep(1)
        node.update_lock.acquire()


def take_order(node: Node, records: JobRecords, request: Request, runner: int,
               stack: ExitStack) -> tuple[Order, list[int]]:
    """Also returns the descriptors of a job's log and record."""
    if not node.state.settings.engine:
        order = order_for(node, request)
        return order, [1, records.claim(order.job, stack)] if order.job else []
    if not request.job:
        return order_for_container(node, request, runner), []

    await_swarm(node, request)
    require(request.job in node.state.settings.jobs, f"the node has no job {request.job} yet")
    record = records.claim(request.job, stack)  # First, since the container takes the name of the job's last one.
    try:
        return order_for_container(node, request, runner), [1, record]
    except Refusal as refusal:
        problem = f"could not be started: {ascii(refusal.message)[1:-1]}"[:MESSAGE_CHARACTERS]
        log_for_job(request.job, problem)
        last = JobResult("failed", read_job_record(record).started_ms, RUN_REFUSED, message=problem)
        write_job_record(record, JobRecord(last=last))
        raise


def note_runner(node: Node, pid: int, order: Order) -> None:
    """The runner's version stays on the node while it lives."""
    table = node.processes
    with table.change:
        for name in [name for name, each in table.running.items() if name.startswith("run/") and not each.is_alive()]:
            del table.running[name]
        table.note(f"run/{pid}", Process(pid, identity(pid), order.tree, job=order.job))


def exclude_updates(node: Node, request: Request, stack: ExitStack) -> None:
    """Until a job is noted, so that a migration finds it. A run that is due has had its turn, and must not be lost."""
    require(node.update_lock.acquire(timeout=-1 if request.is_due else UPDATE_WAIT_S),
            "jobs can't start during an update; try again when the update has finished")
    stack.callback(node.update_lock.release)


def serve_runner(node: Node, records: JobRecords, connection: socket.socket) -> None:
    """The connection stays open, which tells the runner that the node is up."""
    with suppress(OSError, ValueError), connection, connection.makefile("rb") as lines:
        request = parse(Request, json.loads(lines.readline()))
        answer: object
        with ExitStack() as stack:
            try:
                if request.job:
                    exclude_updates(node, request, stack)
                runner = peer_of(connection)[0]
                answer, descriptors = take_order(node, records, request, runner, stack)
                note_runner(node, runner, answer)
            except (Refusal, OSError) as error:
                answer, descriptors = {"message": error.message if isinstance(error, Refusal) else str(error)}, []
            socket.send_fds(connection, [b"\n"], descriptors)
        connection.sendall(json.dumps(answer, default=members_of).encode() + b"\n")
        lines.read()


def listen_for_runners(node: Node, records: JobRecords) -> None:
    def accept(listener: socket.socket) -> None:
        while True:
            with suppress(OSError):
                spawn(serve_runner, node, records, listener.accept()[0])

    spawn(accept, listen_at(RUN_SOCKET))
