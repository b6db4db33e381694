"""What the sender of an update learns of its build while that runs: the output, and the time that is left."""
from __future__ import annotations

import re
import threading
import time
from collections import deque
from contextlib import contextmanager
from typing import Iterator

from .base import Document, load, try_to_write

LINES_MAX = 500  # in one answer
LINE_BYTES_MAX = 10000  # The sender cuts lines further, when it has taken the secrets out.
LAST_BUILD = "last_build.json"


class BuildReport:
    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.lines: deque[bytes] = deque(maxlen=LINES_MAX)
        self.count, self.unfinished = 0, b""
        self.began: float | None = None
        self.expected_s, self.has_run = 0.0, False

    @contextmanager
    def timing(self) -> Iterator[None]:
        """A build is expected to take as long as the last one that has run a command, and succeeded."""
        self.expected_s, self.has_run = load(LAST_BUILD).get("seconds", 0), False
        self.began = began = time.monotonic()
        try:
            yield
        finally:
            self.began = None
        if self.has_run:
            try_to_write(LAST_BUILD, b'{"seconds": %f}' % (time.monotonic() - began))

    def add(self, block: bytes) -> None:
        *lines, self.unfinished = (line[:LINE_BYTES_MAX] for line in re.split(rb"[\r\n]", self.unfinished + block))
        lines, self.has_run = list(filter(None, lines)), True
        with self.lock:
            self.lines += lines
            self.count += len(lines)

    def take(self) -> Document:
        """Members for an answer. Each line is given once, without its colours."""
        with self.lock:
            lines = [re.sub(r"\x1b\[[0-?]*[ -/]*[@-~]|\0", "", line.decode(errors="replace")) for line in self.lines]
            if self.count > len(lines):
                lines.insert(0, f"({self.count - len(lines)} more lines are in the log of memories-receiver)")
            self.lines.clear()
            self.count = 0
        report: dict[str, object] = {"build_lines": lines} if lines else {}
        if began := self.began:
            spent_s = time.monotonic() - began
            left_s = max(self.expected_s - spent_s, spent_s / 10)
            report["build"] = {"left_ms": int(left_s * 1000)} if self.expected_s else {}
        return report
