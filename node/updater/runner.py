"""`updater.py run REQUEST [COMMAND…]`: the process around a job, or around a command under a service's account.

It is root's, and starts in %c/shipping/private. jobs.py tells it the account, the directory and the variables. As a
process of its own it outlives a change of the updater.
"""
from __future__ import annotations

import fcntl
import json
import os
import select
import signal
import socket
import subprocess
import termios
import threading
import time
import tty
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from typing import Any, Callable

from .base import Refusal, has_hung_up, members_of, parse, write_fully
from .engine import Engine, EngineError
from .memory import describe_shortage, starting_command
from .memory_guard import count_kills
from .restrictions import explain_failed_start, restrict_like

RUN_SOCKET = "run.socket"
RUN_REFUSED = 125  # The exit codes are those of timeout(1).
RUN_TIMED_OUT = 124
RUN_GRACE_S = 10  # between SIGTERM and SIGKILL
READER_AWAY_S = 2  # A command may be about to end when its reader has had enough.
RECEIVER_START_S = 20
RECEIVER_AWAY_S = 60  # After that the node counts as stopped.
JOB_RECORD_BYTES = 512
JOB_LINE_BYTES = 4000  # A pipe does not mix writes of this size.
SERVICE_CHECK_S = 1


@dataclass(frozen=True)
class Request:
    """The runner's argument: a job, or a command."""
    job: str = ""
    is_due: bool = False  # the timetable starts the job
    command: list[str] = field(default_factory=list)
    service: str = ""
    terminal: bool = False
    in_data: bool = False  # it starts in %d, not in the tree
    terminal_type: str = ""  # TERM, if the runner has the terminal that the request asks for


@dataclass(frozen=True)
class Credentials:
    """Arguments of Popen. The defaults change nothing."""
    user: int | None = None
    group: int | None = None
    extra_groups: list[int] | None = None
    umask: int = -1


@dataclass(frozen=True)
class Contained:
    """On a swarm's builder: the container for which the command stands, see engine_attach.py."""
    socket: str
    container: str
    service: str = ""  # whose volume it has


@dataclass(frozen=True)
class Order:
    """The receiver's answer to a request."""
    job: str
    command: list[str]
    timeout_s: int  # 0: none
    terminal: bool
    account: Credentials
    environment: dict[str, str]
    directory: str
    tree: str
    # With systemd: the receiver's unit, and the file that holds the services off. See `hold` in node_data.sh.
    held: str
    unit: str = ""
    service_unit: str = ""
    is_confined: bool = True
    contained: Contained | None = None


@dataclass(frozen=True)
class JobResult:
    result: str
    started_ms: int | None = None
    exit_code: int | None = None
    duration_ms: int | None = None
    message: str | None = None


@dataclass(frozen=True)
class JobRecord:
    started_ms: int | None = None  # of a run that has not noted its end
    last: JobResult | None = None


def read_job_record(descriptor: int) -> JobRecord:
    with suppress(ValueError):
        record = json.loads(os.pread(descriptor, JOB_RECORD_BYTES, 0))
        return parse(JobRecord, record, last=record.get("last") and parse(JobResult, record["last"]))
    return JobRecord()


def write_job_record(descriptor: int, record: JobRecord) -> None:
    """In place, since the file is also the job's lock. That works on a full disk too."""
    with suppress(OSError):
        os.pwrite(descriptor, json.dumps(record, default=members_of).encode().ljust(JOB_RECORD_BYTES), 0)
        os.fsync(descriptor)


class Runner:
    """log, record: descriptors that only a job has."""

    def __init__(self, order: Order, receiver: socket.socket, log: int = -1, record: int = -1) -> None:
        self.order, self.receiver, self.log, self.record = order, receiver, log, record
        self.relays: list[threading.Thread] = []
        self.receiver_seen = self.reader_seen = time.monotonic()
        self.ending = ""  # why this process, or the kernel, has ended the command
        self.is_late = False

    def to_log(self, line: bytes) -> None:
        if self.log >= 0:
            write_fully(self.log, b"job %s: %s\n" % (self.order.job.encode(), line.rstrip(b"\n")))

    def relay(self, take: Callable[[], bytes], target: int) -> threading.Thread:
        """In a thread, so that a reader who stalls can't suspend the time limit."""
        def copy() -> None:
            with suppress(OSError):
                while block := take():
                    self.to_log(block)
                    write_fully(target, block)

        thread = threading.Thread(target=copy, daemon=True)
        thread.start()
        return thread

    def open_logged(self, target: int, until_started: ExitStack) -> int:
        source, end = os.pipe()
        until_started.callback(os.close, end)
        lines = open(source, "rb")
        self.relays.append(self.relay(lambda: lines.readline(JOB_LINE_BYTES), target))
        return end

    def open_terminal(self, until_started: ExitStack, until_ended: ExitStack) -> tuple[int, int]:
        """The command gets a terminal of its own: on the caller's, its account could type commands for root."""
        master, slave = os.openpty()
        until_started.callback(os.close, slave)
        os.fchown(slave, self.order.account.user or -1, -1)

        def resize(*_: object) -> None:
            with suppress(OSError):
                fcntl.ioctl(master, termios.TIOCSWINSZ, fcntl.ioctl(0, termios.TIOCGWINSZ, bytes(8)))

        resize()
        signal.signal(signal.SIGWINCH, resize)
        modes = termios.tcgetattr(0)
        termios.tcsetattr(slave, termios.TCSANOW, modes)
        until_ended.enter_context(suppress(termios.error))  # The caller's terminal may be gone by then.
        until_ended.callback(termios.tcsetattr, 0, termios.TCSADRAIN, modes)
        tty.setraw(0, termios.TCSANOW)
        return master, slave

    def start(self, until_ended: ExitStack) -> subprocess.Popen[bytes]:
        order, master = self.order, -1
        options: dict[str, Any] = dict(vars(order.account))
        if order.account.user and order.is_confined:
            restrict_like(order.service_unit)
        with ExitStack() as until_started:
            if order.job:
                options.update(stdin=subprocess.DEVNULL, stdout=self.open_logged(1, until_started),
                               stderr=self.open_logged(2, until_started))
            elif order.terminal and os.isatty(0):
                master, slave = self.open_terminal(until_started, until_ended)
                order.environment["TERM"] = os.environ.get("TERM", "dumb")
                options.update(stdin=slave, stdout=slave, stderr=slave,
                               preexec_fn=lambda: fcntl.ioctl(0, termios.TIOCSCTTY, 0))
            with starting_command():
                child = subprocess.Popen(order.command, cwd=order.directory, env=order.environment,
                                         start_new_session=True, **options)
        if master >= 0:
            self.relay(lambda: os.read(0, 4096), master)
            self.relays.append(self.relay(lambda: os.read(master, 4096), 1))
        return child

    def guard(self, pid: int) -> subprocess.Popen[bytes]:
        """A process that kills the command's group when this one ends, however. It holds a job's lock until then."""
        return subprocess.Popen(["/bin/sh", "-c", f"trap '' HUP INT TERM; read line; kill -s KILL -- -{pid}"],
                                stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                                start_new_session=True, pass_fds=[self.record] if self.record >= 0 else [])

    def is_node_stopped(self) -> bool:
        """What came by a login is in no unit, so systemd does not stop it with the services."""
        if has_hung_up(self.receiver.fileno()):
            self.receiver.close()
            self.receiver = socket.socket(socket.AF_UNIX)
            self.receiver.connect_ex(RUN_SOCKET)
        else:
            self.receiver_seen = time.monotonic()
        return os.path.exists(self.order.held) or time.monotonic() > self.receiver_seen + RECEIVER_AWAY_S

    def is_caller_gone(self) -> bool:
        """Without a terminal, sshd only closes the outputs; on a connection that clients share, only the first."""
        if not has_hung_up(1):
            self.reader_seen = time.monotonic()
            return False
        return has_hung_up(2) or time.monotonic() > self.reader_seen + READER_AWAY_S

    def reason_to_end(self, elapsed_s: float) -> str:
        self.is_late = 0 < self.order.timeout_s < elapsed_s
        if self.is_late:
            return f"timed out after {self.order.timeout_s} s"
        if self.is_caller_gone():
            return "was stopped because its caller disconnected"
        return "was stopped because the node's services were stopped" if self.is_node_stopped() else ""

    def watch(self, pid: int, signals: int) -> None:
        """Returns when the process has ended. It is not reaped, so no other group can get its number."""
        began, kill_at = time.monotonic(), float("inf")
        while not os.waitid(os.P_PID, pid, os.WEXITED | os.WNOHANG | os.WNOWAIT):
            now = time.monotonic()
            if now > kill_at or not os.path.exists("state.json"):  # The node is deleted, and its accounts have to go.
                os.killpg(pid, signal.SIGKILL)
            elif not self.ending and (reason := self.reason_to_end(now - began)):
                self.ending, kill_at = reason, now + RUN_GRACE_S
                os.killpg(pid, signal.SIGTERM)
            if select.select([signals], [], [], 0.2)[0]:
                for number in set(os.read(signals, 64)) - {signal.SIGCHLD, signal.SIGWINCH}:
                    os.killpg(pid, number)
        for relay in self.relays if self.ending else []:  # npm and sh end before their children do.
            relay.join(max(0, kill_at - time.monotonic()))

    def execute(self) -> tuple[int, str]:
        """The exit code, and what has gone wrong."""
        signals, wakeup = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
        signal.set_wakeup_fd(wakeup)
        for number in signal.SIGHUP, signal.SIGINT, signal.SIGQUIT, signal.SIGTERM, signal.SIGCHLD:
            signal.signal(number, lambda *_: None)
        kills = count_kills()
        with ExitStack() as until_ended:
            try:
                child = self.start(until_ended)
            except OSError as error:
                self.ending = f"could not be started: {error.strerror}: {ascii(error.filename)[:100]}"
                if self.order.account.user and self.order.is_confined:
                    self.ending += explain_failed_start(self.order.service_unit, str(error.filename))
                return 127 if isinstance(error, FileNotFoundError) else 126, self.ending
            with child, self.guard(child.pid):
                self.watch(child.pid, signals)
            for relay in self.relays:
                relay.join(RUN_GRACE_S)  # A daemon that has left the group may keep the output open.
        code = child.returncode
        if self.ending:
            return RUN_TIMED_OUT if self.is_late else 128 + signal.SIGTERM, self.ending
        if not code:
            return 0, ""

        problem = f"was terminated by signal {-code}" if code < 0 else f"failed with exit code {code}"
        if count_kills() > kills:
            problem = self.ending = f"{problem}: {describe_shortage()}"
        return 128 - code if code < 0 else code, problem

    def execute_job(self) -> int:
        self.to_log(b"started")
        started_ms, began = read_job_record(self.record).started_ms, time.monotonic()
        code, problem = self.execute()
        last = JobResult("failed" if code else "succeeded", started_ms, code, int((time.monotonic() - began) * 1000),
                         problem or None)
        self.to_log((problem or "succeeded").encode())
        write_job_record(self.record, JobRecord(last=last))
        fcntl.flock(self.record, fcntl.LOCK_UN)
        return code


class ContainerRunner(Runner):
    """A container is no child of this process, and survives the command that stands for it."""
    checked_at = 0.0

    def has_lost_service(self, contained: Contained) -> bool:
        """A backup or a restore removes the services with volumes, and then waits for the containers that have one."""
        if not contained.service or time.monotonic() < self.checked_at + SERVICE_CHECK_S:
            return False

        self.checked_at = time.monotonic()
        with suppress(EngineError):
            return not Engine(contained.socket, SERVICE_CHECK_S).find("GET /services/" + contained.service)
        return False

    def reason_to_end(self, elapsed_s: float) -> str:
        assert self.order.contained
        reason = super().reason_to_end(elapsed_s)
        if not reason and self.has_lost_service(self.order.contained):
            return "was stopped because its service was stopped, for example for a backup or a restore"
        return reason

    def execute(self) -> tuple[int, str]:
        assert self.order.contained
        outcome = super().execute()
        with suppress(EngineError):  # The receiver tries again.
            Engine(self.order.contained.socket).remove_container(self.order.contained.container)
        return outcome


def ask_for_order(receiver: socket.socket, request: object) -> tuple[Order, list[int]]:
    deadline = time.monotonic() + RECEIVER_START_S
    while receiver.connect_ex(RUN_SOCKET) and time.monotonic() < deadline:
        time.sleep(0.1)
    try:
        receiver.sendall(json.dumps(request).encode() + b"\n")
        descriptors = socket.recv_fds(receiver, 1, 2)[1]
        with receiver.makefile("rb") as lines:
            answer = json.loads(lines.readline())
    except (OSError, ValueError):
        raise Refusal(503, "the node's service memories-receiver does not respond; a backup or a restore may have "
                           "stopped it")
    if "message" in answer:
        raise Refusal(422, answer["message"])

    contained = answer.get("contained") and parse(Contained, answer["contained"])
    return parse(Order, answer, account=parse(Credentials, answer["account"]), contained=contained), descriptors


def run_as_requested(request: str, *command: str) -> int:
    os.umask(0o22)
    receiver = socket.socket(socket.AF_UNIX)
    asked: dict[str, object] = {"command": command, **json.loads(request)}
    if asked.get("terminal") and os.isatty(0):
        asked["terminal_type"] = os.environ.get("TERM") or "dumb"

    try:
        order, descriptors = ask_for_order(receiver, asked)
    except Refusal as refusal:
        write_fully(2, f"memories: {refusal.message}\n".encode(errors="replace"))
        return RUN_REFUSED
    with suppress(OSError):  # A backup or a restore waits for this lock before it touches the data.
        fcntl.flock(os.open(order.unit, os.O_RDONLY), fcntl.LOCK_SH | fcntl.LOCK_NB)
    runner = (ContainerRunner if order.contained else Runner)(order, receiver, *descriptors)
    code = runner.execute_job() if order.job else runner.execute()[0]
    if runner.ending:
        write_fully(2, f"memories: the {'job' if order.job else 'command'} {runner.ending}\n".encode())
    return code
