"""Notes when the services have written to their logs, which systemd fills without times.

For each log, the file of its name in DIRECTORY has lines "SIZE TIME_MS": the text before that size had been written by
that time. node/scripts/unit_logs.sh reads them. Services can write to the logs' directory, so the notes are not there.
"""
from __future__ import annotations

import glob
import os
import time
from contextlib import suppress

from .base import read
from .layout import Layout

DIRECTORY = "log-times"
INTERVAL_S = 1
LOGS_MAX = 256
NOTES_BYTES_MAX = 1 << 19


def last_size(path: str) -> int:
    with suppress(FileNotFoundError, ValueError, IndexError):
        return int(read(path).split("\n")[-2].split()[0])
    return 0


def thin_out(path: str) -> None:
    """The older half loses every second note, so old lines get less exact times."""
    notes = read(path).splitlines(keepends=True)
    half = len(notes) // 2
    with open(path + ".new", "w") as file:
        file.writelines(notes[1:half:2] + notes[half:])
    os.rename(path + ".new", path)


def note_growth(log: str, sizes: dict[str, int]) -> None:
    path, info = f"{DIRECTORY}/{os.path.basename(log)}", os.lstat(log)
    if log not in sizes:
        sizes[log] = last_size(path)
    if info.st_size == sizes[log]:
        return

    is_rotated = info.st_size < sizes[log]
    with open(path, "w" if is_rotated else "a") as file:
        file.write(f"{info.st_size} {info.st_mtime_ns // 1000000}\n")
    sizes[log] = info.st_size
    if os.path.getsize(path) > NOTES_BYTES_MAX:
        thin_out(path)


def note_log_times(layout: Layout) -> None:
    """Without systemd, memories-node notes the times itself."""
    sizes: dict[str, int] = {}
    while layout.has_systemd:
        with suppress(OSError):
            os.makedirs(DIRECTORY, exist_ok=True)
        for log in glob.glob(layout.log + "/*.log")[:LOGS_MAX]:
            with suppress(OSError):
                note_growth(log, sizes)
        time.sleep(INTERVAL_S)
