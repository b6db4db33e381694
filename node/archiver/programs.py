"""Runs pgBackRest and restic, and ends a run that makes no progress."""
import os
import re
import signal
import subprocess
import threading
import time
from collections import Counter
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable, Iterator, Optional

from postgresql.server import MIB, Failure

WATCH_EVERY_S = 2
STALL_S = 120
PROGRESS_BYTES = 64 << 10  # more than status lines and timers cause within STALL_S
RETRIES_MAX = 5  # of one request; restic 0.17 and later would continue for 15 minutes
MESSAGES_BYTES_MAX = 32 * MIB
DAMAGE_CODES = {"Checksum": 26, "Format": 29, "FileMissing": 55, "BackupSetInvalid": 75, "Crypto": 95}


def summarize_messages(messages: str) -> str:
    """The messages may contain a request with its signature."""
    text = messages[-8192:]
    start = max(0, text.find("ERROR: "), text.rfind("Fatal: "))
    summary = text[start:].partition("***")[0]
    summary += " ".join(re.findall(r"<(?:Code|Region)>([\w-]+)<", text)[:2])
    summary = re.sub(r"(?i)(sig\w*=)[^&\s]+", r"\1…", summary)
    return " ".join(summary.split())[:500].rstrip(":")


class ProgramFailure(Failure):
    def __init__(self, program: str, code: int, messages: str, reason: str = "") -> None:
        super().__init__(f"{program}: {reason or summarize_messages(messages) or f'exit code {code}'}")
        self.code = code
        self.messages = messages
        self.was_ended = bool(reason)

    def proves_damage(self) -> bool:
        """For pgBackRest: an object is missing or unreadable, and neither the network nor this machine is at fault."""
        return self.code in DAMAGE_CODES.values() or any(f"[{name}Error]" in self.messages for name in DAMAGE_CODES)


def transferred_bytes(pid: int) -> Optional[int]:
    """None if that is unknown, as when /proc belongs to another namespace."""
    with suppress(OSError):
        if os.readlink("/proc/self") == str(os.getpid()):
            return sum(map(int, re.findall(r"[rw]char: (\d+)", Path(f"/proc/{pid}/io").read_text())))
    return None


def read_messages(descriptor: int, most: int) -> str:
    start = max(0, os.fstat(descriptor).st_size - most)
    return os.pread(descriptor, most, start).decode(errors="replace")


class Watchdog(threading.Thread):
    """pgBackRest limits its own requests, and works in child processes, so only restic is watched for progress."""

    def __init__(self, process: Any, messages: int, timeout_s: float, on_watch: Optional[Callable[[], None]]) -> None:
        super().__init__(daemon=True)
        self.process = process
        self.messages = messages
        self.timeout_s = timeout_s
        self.on_watch = on_watch
        self.has_exited = threading.Event()
        self.began = self.progressed = time.monotonic()
        self.progress = 0
        self.reason = ""

    def has_stalled(self) -> bool:
        progress = transferred_bytes(self.process.pid)
        if progress is None or progress > self.progress + PROGRESS_BYTES:
            self.progress = progress or 0
            self.progressed = time.monotonic()
        return time.monotonic() > self.progressed + STALL_S

    def find_reason(self) -> str:
        if self.timeout_s and time.monotonic() > self.began + self.timeout_s:
            return "the storage backend does not respond"
        if not self.on_watch:
            return ""

        self.on_watch()
        retries = re.findall(r"(Save\(.*?\)).*retrying after \S+ (.*)", read_messages(self.messages, 65536))
        if retries and max(Counter(name for name, _ in retries).values()) > RETRIES_MAX:
            return f"writing failed: {summarize_messages(retries[-1][1])}"
        return f"the program made no progress for {STALL_S} s, and was stopped" if self.has_stalled() else ""

    def run(self) -> None:
        while not self.reason:
            if self.has_exited.wait(WATCH_EVERY_S):
                return
            self.reason = self.find_reason()

        self.process.send_signal(signal.SIGINT)  # Older versions of restic clean up only on this one.
        if not self.has_exited.wait(5):
            self.process.kill()


@contextmanager
def program_output(command: list[Any], variables: dict[str, str], stdin: Any = subprocess.DEVNULL, timeout_s: float = 0,
                   on_watch: Optional[Callable[[], None]] = None) -> Iterator[Any]:
    """Yields the output. The program ends with the calling thread; with `on_watch`, also if it makes no progress."""
    words = ["setpriv", "--pdeathsig=TERM", *map(str, command)]
    with open(os.memfd_create("messages")) as messages:
        process = subprocess.Popen(words, env=variables, stdin=stdin, stdout=subprocess.PIPE, stderr=messages)
        watchdog = Watchdog(process, messages.fileno(), timeout_s, on_watch)
        watchdog.start()
        try:
            with process:
                yield process.stdout
        finally:
            watchdog.has_exited.set()
            watchdog.join()

        if process.returncode:
            text = read_messages(messages.fileno(), MESSAGES_BYTES_MAX)
            raise ProgramFailure(command[0], process.returncode, text, watchdog.reason)
