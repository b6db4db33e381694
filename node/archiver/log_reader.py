"""Reads a log back from the archive, and notes where it has gaps."""
import hashlib
import os
import re
import tempfile
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from datetime import datetime
from pathlib import Path
from typing import Any, Iterator

from postgresql.server import MIB, Server, Settings
from .programs import ProgramFailure
from .repository import Repository
from .wal import SEGMENT_BYTES, SEGMENT_S, Mark, end_of, lsn_of, position_of, segment_name, segment_number
from .wal import stored_segments, timelines_of

SEGMENTS_AHEAD = 3
COMMIT = re.compile(r"lsn: (\S+), prev \S+ desc: COMMIT(?:_PREPARED \d+:)? (\d{4}-\d\d-\d\d [\d:]{8}\.\d{6}) UTC")


class LogGap(Exception):
    def __init__(self, position: int) -> None:
        self.position = position


class LogReader:
    """It ends where the catalog did, even if the original has gone on."""

    def __init__(self, repository: Repository, log: Settings, data: Path, pool: ThreadPoolExecutor) -> None:
        """data: a restored base backup, by which pgBackRest identifies the database."""
        self.repository = repository
        self.log = log
        self.data = data
        self.pool = pool
        self.end = end_of(log)
        self.ahead: dict[int, Future[bytes]] = {}
        self.last_read = (0, 0)  # the highest segment that PostgreSQL has asked for, and how many of its bytes exist
        self.digests = self.list_digests()
        self.history = log.get("history", "").encode()
        if log["timeline"] > 1 and not self.history:
            self.history = self.download(f"{log['timeline']:08X}.history")
        self.timelines = timelines_of(self.history.decode(), log["timeline"])

    def list_digests(self) -> dict[str, str]:
        return stored_segments(self.repository.place.names(f"database/{self.log['id']}/archive/db/"))

    def download(self, name: str) -> bytes:
        """Empty if the file is missing or damaged."""
        with tempfile.TemporaryDirectory(dir=self.repository.scratch) as directory:
            try:
                self.repository.stanza(self.log, "archive-get", f"--pg1-path={self.data}", name, Path(directory, name),
                                       timeout_s=SEGMENT_S)
                return Path(directory, name).read_bytes()
            except ProgramFailure as failure:
                if failure.code != 1 and not failure.proves_damage():
                    raise
        return b""

    def download_segment(self, name: str) -> bytes:
        """`archive-get` checks no digest, and PostgreSQL takes a damaged record for the end of the log."""
        content = self.download(name)
        if content and name not in self.digests:  # The writer has completed it since.
            self.digests = self.list_digests()

        digest = hashlib.sha1(content, usedforsecurity=False).hexdigest()
        return content if digest == self.digests.get(name) else b""

    def list_pieces(self, number: int) -> list[str]:
        """The catalog has only those of the last segment. Earlier ones remain until the writer's next expiry."""
        if number == self.log["last"] and self.log.get("pieces"):
            return list(self.log["pieces"])

        folder = f"pieces/{self.log['id']}/"
        prefix = folder + segment_name(self.timelines, number)
        return sorted(name for name in self.repository.place.names(folder) if name.startswith(prefix))

    def join_pieces(self, names: list[str]) -> bytes:
        """Up to the first gap. They overlap if the writer was restarted."""
        content = b""
        for name in names:
            begin, end = (int(offset, 16) for offset in name.split("-")[-2:])
            if begin <= len(content) < end and (piece := self.repository.objects.get(name)):
                content = content[:begin] + piece
        return content

    def fetch_segment(self, number: int) -> bytes:
        content = self.download_segment(segment_name(self.timelines, number))
        return content or self.join_pieces(self.list_pieces(number))

    def segment(self, number: int) -> bytes:
        """As much of its beginning as the archive has."""
        numbers = range(number, (self.end - 1) // SEGMENT_BYTES + 1)[:SEGMENTS_AHEAD]
        self.ahead = {one: self.ahead.get(one) or self.pool.submit(self.fetch_segment, one) for one in numbers}
        return self.ahead[number].result()[:self.end - number * SEGMENT_BYTES] if numbers else b""

    def dump_commits(self, server: Server, number: int, contents: list[bytes]) -> list[Mark]:
        """contents: of this segment and the next, in which its last record may end."""
        names = [segment_name(self.timelines, number)[:8] + segment_name(self.timelines, one)[8:]
                 for one in (number, number + 1)]
        end = (number + 1) * SEGMENT_BYTES
        with tempfile.TemporaryDirectory(dir=self.repository.scratch) as directory:
            for name, content in zip(names, contents):
                Path(directory, name).write_bytes(content)
                os.truncate(Path(directory, name), SEGMENT_BYTES)
            records = server.attempt("pg_waldump", "--rmgr=Transaction", f"--path={directory}",
                                     f"--end={lsn_of(end + MIB)}", *names, TZ="UTC").stdout

        commits = [Mark(datetime.fromisoformat(date + "+00:00").timestamp(), position_of(lsn))
                   for lsn, date in COMMIT.findall(records)]
        return [commit for commit in commits if commit.position < end]

    def commits(self, server: Server, begin: int, end: int) -> Iterator[Mark]:
        """With the dates that PostgreSQL gave them. Raises LogGap after the last one that can be read."""
        for number in range(begin // SEGMENT_BYTES, (end - 1) // SEGMENT_BYTES + 1):
            content = self.segment(number)
            commits = self.dump_commits(server, number, [content, self.segment(number + 1)])
            yield from (commit for commit in commits if begin <= commit.position < end)

            if len(content) < min(SEGMENT_BYTES, end - number * SEGMENT_BYTES):
                raise LogGap(number * SEGMENT_BYTES + len(content))

    def read(self, name: str) -> bytes:
        if name[8:] == ".history":
            if int(name[:8], 16) == self.log["timeline"]:
                return bytes(self.history)
            return self.download(name) if int(name[:8], 16) in self.timelines else b""

        number = segment_number(name)
        if name != segment_name(self.timelines, number):
            return b""
        content = self.segment(number)
        self.last_read = max(self.last_read, (number, len(content)))
        return content.ljust(SEGMENT_BYTES, b"\0") if content else b""

    def answer(self, process: Any) -> None:
        with suppress(BrokenPipeError), process.stdin:
            for line in process.stdout:
                content = self.read(line.decode().strip())
                process.stdin.writelines([b"%d\n" % len(content), content])
                process.stdin.flush()

    def gap(self) -> LogGap:
        """After a replay has ended early. A segment of full length is damaged within."""
        number, length = self.last_read
        return LogGap(number * SEGMENT_BYTES + length % SEGMENT_BYTES)
