"""Sends PostgreSQL's write-ahead log to the archive; see wal.py for the terms.

The segments are taken out of pg_wal, where a temporary replication slot holds them. With an archive_command, each
shutdown and switchover would wait for the bucket, and the database's account would have its keys.

Another log begins when data are restored or upgraded, or a segment has gone unsent.
"""
import hashlib
import json
import os
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from typing import NamedTuple, Optional

from postgresql.server import Failure, Server, Settings
from .periods import clock_offset, find_break
from .programs import ProgramFailure
from .repository import SMALL_REQUEST_S, Repository
from .wal import RESTORED, SEGMENT_BYTES, SEGMENT_S, Mark, end_of, marks_name, position_of, segment_name
from .wal import segment_number, timelines_of

SEGMENTS_AT_ONCE = 3
DUPLICATE = 45  # pgBackRest has a segment of that name with another content
MARKS_PER_PERIOD = 360
ROUNDS_PER_SEGMENT = 15  # A segment that is ended early still costs 16 MiB on the disk, and on the way to each standby.
# The restore point makes the commit synchronous, so a record after the mark's position is on disk.
SET_MARK = ("SET log_min_messages = fatal;"
            "SELECT pg_create_restore_point('memories') WHERE pg_current_xact_id() IS NOT NULL;")


class PendingMark(NamedTuple):
    mark: Mark
    until: float  # all commits until this time are before the mark
    end: int  # of the log that has to be sent for it
    backups: list[Settings]
    clock_break: Settings


def count_ended(snapshot: str) -> int:
    """A number that grows by one with each transaction that ends. snapshot: from pg_current_snapshot()."""
    _, first_unfinished, running = snapshot.split(":")
    return int(first_unfinished) - len(running.split(",") if running else [])


class Shipper:
    """For one start of one primary. The catalog learns of log and base backups only once a mark has been sent."""

    def __init__(self, repository: Repository, server: Server, catalog: Settings) -> None:
        self.repository = repository
        self.server = server
        self.catalog = catalog
        self.start = self.start_of_server()
        self.wal = server.data.absolute() / "pg_wal"
        self.pending: Optional[PendingMark] = None
        self.new_backups: list[Settings] = []  # complete, but their log has not been sent
        self.ended = 0  # count_ended after the last mark
        self.offset: Optional[float] = None
        self.piece_end = 0
        self.rounds_in_pieces = 0
        self.fork = 0  # where this server has left the log's timeline, until that is recorded

        name, system, data = server.query("SELECT pg_walfile_name(pg_current_wal_lsn()), system_identifier, "
                                          "current_setting('data_directory') FROM pg_control_system()").split("|", 2)
        self.timeline = int(name[:8], 16)
        self.history = (self.wal / f"{name[:8]}.history").read_text() if self.timeline > 1 else ""
        self.timelines = timelines_of(self.history, self.timeline)
        self.options = [f"--pg1-path={data}", f"--pg1-socket-path={server.host}", f"--pg1-port={server.port}",
                        "--pg1-user=postgres"]

        identity = system + ((server.data / RESTORED).read_text()[:32] if (server.data / RESTORED).exists() else "")
        self.log: Settings = catalog["logs"][-1] if catalog["logs"] else {}
        self.sent = 0  # the last complete segment that the archive has
        if self.log.get("identity") != identity or not self.continues_log():
            self.begin_log(identity, segment_number(name))

        prepared = int(server.query("SHOW max_prepared_transactions"))
        self.log["max_prepared"] = max(prepared, self.log.get("max_prepared", 0))

        for timeline in self.timelines:
            if timeline > self.log.get("timeline", 1) and (self.wal / f"{timeline:08X}.history").exists():
                self.push(f"{timeline:08X}.history")

    def start_of_server(self) -> object:
        return (self.server.data / "postmaster.pid").read_text().splitlines()[:3]

    def is_current(self) -> bool:
        return "identity" in self.log and self.start == self.start_of_server()

    def read_until(self, end: int) -> bytes:
        """From the start of that segment; empty if it is gone. A segment gets another name before it is used again."""
        number = (end - 1) // SEGMENT_BYTES
        path = self.wal / segment_name(self.timelines, number)
        with suppress(FileNotFoundError), open(path, "rb") as file:
            content = file.read(end - number * SEGMENT_BYTES)
            return content if path.exists() else b""
        return b""

    def digest_until(self, end: int) -> str:
        content = self.read_until(end)
        return hashlib.sha256(content).hexdigest() if content else ""

    def continues_log(self) -> bool:
        """A previous primary may have sent more than its successor has received."""
        if self.log.get("timeline") not in self.timelines:
            return False

        self.sent = end_of(self.log) // SEGMENT_BYTES - 1
        if self.log["timeline"] == self.timeline:
            return bool(self.log["digest"]) and self.log["digest"] == self.digest_until(end_of(self.log))

        self.fork = min(begin for timeline, begin in self.timelines.items() if timeline > self.log["timeline"])
        self.sent = min(self.sent, self.fork // SEGMENT_BYTES - 1)
        has_backup = any(backup["end"] <= self.fork for backup in self.log["backups"])
        return has_backup and (self.wal / segment_name(self.timelines, self.sent + 1)).exists()

    def begin_log(self, identity: str, present: int) -> None:
        self.log = {"id": os.urandom(8).hex(), "identity": identity, "version": self.server.version(), "backups": []}
        self.sent = present - 1
        self.fork = 0
        self.repository.stanza(self.log, "stanza-create", *self.options, timeout_s=2 * SMALL_REQUEST_S)
        self.catalog["logs"].append(self.log)

    def end_log(self, name: str) -> Failure:
        self.log.pop("identity", None)
        return Failure(f"the write-ahead log segment {name} was removed before it was archived, so the archive "
                       "continues with a new base backup")

    # ---- Marks ----

    def end_segment_soon(self) -> None:
        self.rounds_in_pieces = ROUNDS_PER_SEGMENT

    def note_tablespaces(self, has_tablespaces: bool) -> None:
        if has_tablespaces:
            self.log.setdefault("tablespaces_after", self.log.get("until", 0))
        elif "tablespaces_after" in self.log:
            self.log.pop("identity", None)

    def set_mark(self) -> None:
        """Not while one is on its way, nor if nothing has happened."""
        if self.pending:
            return

        backups, now, offset = list(self.new_backups), time.time(), clock_offset()
        clock_break = find_break(self.log.get("periods", []), self.offset, offset)
        snapshot, lsn, has_tablespaces = self.server.query(
            "SELECT pg_current_snapshot(), pg_current_wal_lsn(), count(*) > 2 FROM pg_tablespace").split("|")
        self.note_tablespaces(has_tablespaces == "t")

        self.rounds_in_pieces += bool(self.log.get("pieces"))
        ends_segment = bool(backups) or self.rounds_in_pieces >= ROUNDS_PER_SEGMENT
        is_idle = count_ended(snapshot) == self.ended and position_of(lsn) // SEGMENT_BYTES <= self.sent + 1
        if is_idle and not ends_segment and not clock_break:
            self.log["until"] = self.log["periods"][-1]["until"] = now
            return

        find_end = "SELECT pg_switch_wal()" if ends_segment else "SELECT pg_current_wal_flush_lsn()"
        position, end = map(position_of, self.server.query(SET_MARK + find_end).split())
        if ends_segment:
            end += -end % SEGMENT_BYTES
        self.pending = PendingMark(Mark(time.time(), position), now, end, backups, clock_break)
        self.ended = count_ended(snapshot) + 1
        self.offset = offset

    def without_abandoned_branch(self) -> Settings:
        """The members of the log that change if a previous primary has sent more than this one has."""
        periods = [dict(period) for period in self.log["periods"] if period["position"] <= self.fork]
        if periods and self.log["periods"][-1]["last_position"] > self.fork:
            periods[-1] |= {"fork": self.fork, "abandoned_until": self.log["until"]}
        return {"periods": periods, "backups": [one for one in self.log["backups"] if one["end"] <= self.fork]}

    def close_period(self) -> None:
        for period in self.log["periods"][-1:]:
            if "marks" in period:
                self.repository.objects.put(marks_name(self.log, period), json.dumps(period["marks"]).encode())
                del period["marks"]

    def record(self, pending: PendingMark, pieces: list[str]) -> None:
        """The catalog may be written at any point, so nothing in it may refer to log beyond its "end"."""
        mark = pending.mark
        members: Settings = {
            "end": pending.end, "last": (pending.end - 1) // SEGMENT_BYTES, "pieces": pieces,
            "digest": self.digest_until(pending.end), "timeline": self.timeline, "history": self.history}
        progress: Settings = {"until": mark.at, "last_position": mark.position}

        periods = self.log.setdefault("periods", [])
        if pending.clock_break or len(periods[-1]["marks"]) >= MARKS_PER_PERIOD:
            self.close_period()
            members |= self.without_abandoned_branch() if self.fork else {"periods": list(periods)}
            members["periods"].append({**mark._asdict(), **progress, "marks": [mark], **pending.clock_break})
            self.log |= members
        else:
            self.log |= members
            periods[-1] |= {**progress, "marks": [*periods[-1]["marks"], mark]}
        self.log["until"] = pending.until
        self.fork = 0

        for backup in pending.backups:
            self.log["backups"].append(backup)
            self.log.setdefault("from", backup["at"])
            self.new_backups.remove(backup)

    # ---- Transfers ----

    def push(self, name: str) -> None:
        try:
            self.repository.stanza(self.log, "archive-push", self.wal / name, timeout_s=SEGMENT_S)
        except ProgramFailure as failure:
            if (self.wal / name).exists() and failure.code != DUPLICATE:
                raise
            raise self.end_log(name)
        if not (self.wal / name).exists():
            raise self.end_log(name)

    def send_piece(self, end: int) -> list[str]:
        """Returns the names of all pieces of that segment."""
        number, length = divmod(end, SEGMENT_BYTES)
        begin = max(0, self.piece_end - number * SEGMENT_BYTES)
        if not begin:
            self.rounds_in_pieces = 0
        if not length:
            return []

        segment = segment_name(self.timelines, number)
        if not (content := self.read_until(end)):
            raise self.end_log(segment)
        name = f"pieces/{self.log['id']}/{segment}-{begin:06X}-{length:06X}"
        self.repository.objects.put(name, content[begin:])
        return [*self.log["pieces"], name] if begin else [name]

    def send(self, deadline: float) -> None:
        if not self.pending:
            return

        with ThreadPoolExecutor(SEGMENTS_AT_ONCE) as pool:
            while numbers := range(self.sent + 1, self.pending.end // SEGMENT_BYTES)[:SEGMENTS_AT_ONCE]:
                if time.monotonic() > deadline:
                    return
                list(pool.map(self.push, [segment_name(self.timelines, number) for number in numbers]))
                self.sent = numbers[-1]

        self.record(self.pending, self.send_piece(self.pending.end))
        self.piece_end = self.pending.end
        self.pending = None
