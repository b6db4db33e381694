"""The write-ahead log as an archive has it: docs/internals/formats.md.

A *log* of the catalog is an unbroken row of segments with its base backups. pgBackRest has the complete segments. The
segment that is being written is in *pieces*. A *mark* is a time by the node's clock with the log's position at that
time. The marks of a period (periods.py) are in the catalog while it lasts, and then in an object of their own.
"""
import json
import re
from typing import Iterable, NamedTuple

from postgresql.server import MIB, Settings
from .repository import Repository

SEGMENT_BYTES = 16 * MIB
SEGMENT_S = 600  # the limit for the transfer of one
RESTORED = "memories.restored"  # among restored data: a random text, which tells them from those that they come from
SEGMENT_FILE = r"([0-9A-F]{24})-([0-9a-f]{40})"  # pgBackRest appends the SHA-1 of the content
TABLESPACES = "the database has tablespaces, so it can be restored only by hand: see docs/internals/archive-by-hand.md"


class Mark(NamedTuple):
    """All commits before the position were made before the time."""

    at: float
    position: int


def position_of(lsn: str) -> int:
    high, low = lsn.split("/")
    return int(high, 16) << 32 | int(low, 16)


def timelines_of(history: str, timeline: int) -> dict[int, int]:
    """Where it and each of its ancestors begins."""
    rows = [line.split() for line in history.splitlines() if line[:1].isdigit()]
    return dict(zip([*(int(row[0]) for row in rows), timeline], [0, *(position_of(row[1]) for row in rows)]))


def segment_name(timelines: dict[int, int], number: int) -> str:
    timeline = max(timeline for timeline, begin in timelines.items() if begin // SEGMENT_BYTES <= number)
    return f"{timeline:08X}{number >> 8:08X}{number & 255:08X}"


def segment_number(name: str) -> int:
    return int(name[8:16], 16) << 8 | int(name[16:24], 16)


def stored_segments(names: Iterable[str]) -> dict[str, str]:
    """The segments among these objects, each with its digest."""
    return {match[1]: match[2] for name in names if (match := re.search(SEGMENT_FILE, name))}


def lsn_of(position: int) -> str:
    return f"{position >> 32:X}/{position & 0xFFFFFFFF:X}"


def end_of(log: Settings) -> int:
    """Format 1 has only complete segments."""
    return int(log.get("end", (log["last"] + 1) * SEGMENT_BYTES))


def first_segment_of(backup: Settings) -> int:
    """Format 1 records only where a base backup ends."""
    return int(backup.get("first", backup["end"] // SEGMENT_BYTES))


def is_clean(backup: Settings) -> bool:
    return not backup.get("damaged_tables") and not backup.get("is_lost")


def marks_name(log: Settings, period: Settings) -> str:
    return f"marks/{log['id']}/{period['position']:016X}"


def marks_of(repository: Repository, log: Settings, period: Settings) -> list[Mark]:
    """If their object is lost, a restore only has more of the log to read."""
    marks = period.get("marks") or json.loads(repository.objects.get(marks_name(log, period)) or "[]")
    kept = [Mark(*mark) for mark in marks if mark[1] <= period.get("fork", mark[1])]
    return kept or [Mark(period["at"], period["position"])]


def time_before(repository: Repository, log: Settings, position: int) -> float:
    """The last known time at which the log had not passed this position."""
    times = [backup["at"] for backup in log["backups"] if backup["end"] <= position]
    for period in [period for period in log.get("periods", []) if period["position"] <= position][-1:]:
        times += [mark.at for mark in marks_of(repository, log, period) if mark.position <= position]
    return float(max([log["from"], *times]))
