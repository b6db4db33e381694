"""Sends PostgreSQL's write-ahead log and base backups to the archive, by pgBackRest.

The segments are taken out of pg_wal, where a temporary replication slot holds them. With an archive_command, each
shutdown and switchover would wait for the bucket, and the database's account would have its keys.

A *log* of the catalog is an unbroken row of segments with its base backups. Another one begins when data are restored
or upgraded, or a segment has gone unsent.
"""
import hashlib
import json
import os
import shutil
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any, Optional

from postgresql.server import FAILURES, MIB, PSQL, Failure, Server, Settings, say
from .repository import SMALL_REQUEST_S, ProgramFailure, Repository

SEGMENT_BYTES, SEGMENT_S, SEGMENTS_AT_ONCE = 16 * MIB, 600, 3
RESTORED = "memories.restored"  # among restored data: a random text, which tells them from those that they come from
DUPLICATE = 45  # pgBackRest has a segment of that name with another content
TABLESPACES = "the database has tablespaces, so it can be restored only by hand: see docs/formats.md"
# A base backup saves a restore the replay of the segments before it.
FULL_EVERY_S, SEGMENTS_BETWEEN_BACKUPS = 7 * 86400, 360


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


def find_primary(layout: Settings) -> Optional[Server]:
    """The servers of upgrades and restores have other ports or sockets."""
    data = Path(layout["directory"])
    with suppress(OSError, ValueError):
        port, host, _, _, state = (data / "postmaster.pid").read_text().splitlines()[3:8]
        if int(port) == layout["port"] and state.strip() == "ready" and not (data / "standby.signal").exists() \
                and os.path.exists(f"{host}/.s.PGSQL.{port}"):
            return Server(data, int(port), host, {})
    return None


class Slot(threading.Thread):
    """It goes with its session, so none is left behind. PostgreSQL ends that at max_slot_wal_keep_size."""

    def __init__(self, layout: Settings) -> None:
        super().__init__(daemon=True)
        self.layout, self.needed = layout, 0  # the first segment; -1: none

    def is_wanted(self, margin: int) -> bool:
        total, _, free = shutil.disk_usage(".")
        return self.needed >= 0 and free > margin * min(total // 6, 1024 * MIB)

    def hold(self, server: Server) -> None:
        with subprocess.Popen(PSQL, env=server.variables(), stdin=subprocess.PIPE, stdout=subprocess.DEVNULL,
                              stderr=subprocess.DEVNULL, bufsize=0) as session:
            pipe: Any = session.stdin
            pipe.write(b"SET log_statement = none; SET log_min_duration_statement = -1;"
                       b"SELECT pg_create_physical_replication_slot('memories_archive', true, true);\n")
            while self.is_wanted(1):
                lsn = f"'0/0'::pg_lsn + {max(0, self.needed) * SEGMENT_BYTES}"
                pipe.write(f"SELECT pg_replication_slot_advance(slot_name, {lsn}) FROM pg_replication_slots "
                           f"WHERE active_pid = pg_backend_pid() AND restart_lsn < {lsn};\n".encode())
                time.sleep(1)
        server.query("CHECKPOINT")

    def run(self) -> None:
        while True:
            with suppress(*FAILURES):
                if (server := find_primary(self.layout)) and self.is_wanted(2):
                    self.hold(server)
            time.sleep(0.5)


class Shipper:
    """For one start of one primary. The catalog learns of segments and backups only at a *mark*: a commit of our own,
    which ends its segment. So a replay to any moment before it finds a commit to stop at."""

    def __init__(self, repository: Repository, server: Server, catalog: Settings) -> None:
        self.repository, self.server, self.catalog = repository, server, catalog
        self.start, self.wal = self.start_of_server(), server.data.absolute() / "pg_wal"
        name, system, data = server.query("SELECT pg_walfile_name(pg_current_wal_lsn()), system_identifier, "
                                          "current_setting('data_directory') FROM pg_control_system()").split("|", 2)
        self.timeline, present = int(name[:8], 16), int(name[8:16], 16) << 8 | int(name[16:], 16)
        self.timelines = timelines_of((self.wal / f"{name[:8]}.history").read_text() if self.timeline > 1 else "",
                                      self.timeline)
        self.options = [f"--pg1-path={data}", f"--pg1-socket-path={server.host}", f"--pg1-port={server.port}",
                        "--pg1-user=postgres"]
        identity = system + ((server.data / RESTORED).read_text()[:32] if (server.data / RESTORED).exists() else "")
        self.log: Settings = catalog["logs"][-1] if catalog["logs"] else {}
        self.sent, self.backups = self.log.get("last", 0), self.log.get("backups", [])
        if self.log.get("identity") != identity or not self.go_on(present):
            self.log = {"id": os.urandom(8).hex(), "identity": identity, "version": server.version(), "backups": []}
            self.sent, self.backups = present - 1, []
            repository.stanza(self.log, "stanza-create", *self.options, timeout_s=2 * SMALL_REQUEST_S)
            catalog["logs"].append(self.log)
        for timeline in self.timelines:
            if timeline > self.log.get("timeline", 1) and (self.wal / f"{timeline:08X}.history").exists():
                self.push(f"{timeline:08X}.history")
        self.mark: Settings = {}  # the one that is on its way
        self.transactions = ""  # those that had ended by the last mark

    def start_of_server(self) -> object:
        return (self.server.data / "postmaster.pid").read_text().splitlines()[:3]

    def is_current(self) -> bool:
        return "identity" in self.log and self.start == self.start_of_server()

    def digest_of(self, number: int) -> str:
        with suppress(FileNotFoundError):
            return hashlib.sha256((self.wal / segment_name(self.timelines, number)).read_bytes()).hexdigest()
        return ""

    def go_on(self, present: int) -> bool:
        """Whether the data continue the log. A former primary may have sent more than its successor has got."""
        if self.log.get("timeline") == self.timeline:
            return bool(self.sent <= present and self.log["digest"] == self.digest_of(self.sent))
        if self.log.get("timeline") not in self.timelines:
            return False
        fork = min(begin for timeline, begin in self.timelines.items() if timeline > self.log["timeline"])
        self.sent = min(self.sent, fork // SEGMENT_BYTES - 1)
        self.backups = [backup for backup in self.backups if backup["end"] <= fork]
        return bool(self.backups and self.digest_of(self.sent + 1))

    # ---- The log ----

    def push(self, name: str) -> None:
        """A segment gets another name before it is used again."""
        try:
            self.repository.stanza(self.log, "archive-push", self.wal / name, timeout_s=SEGMENT_S)
            os.stat(self.wal / name)
        except (ProgramFailure, FileNotFoundError) as error:
            if not (self.wal / name).exists() or getattr(error, "code", 0) == DUPLICATE:
                self.log.pop("identity", None)
                raise Failure(f"the segment {name} has gone unsent, so the archive goes on with a new base backup")
            raise

    def set_mark(self) -> None:
        """Not while one is on its way: each costs a whole segment on the disk."""
        if self.mark:
            return
        backups, now = self.backups, time.time()
        transactions, lsn, has_tablespaces = self.server.query(
            "SELECT pg_current_snapshot(), pg_current_wal_lsn(), count(*) > 2 FROM pg_tablespace").split("|")
        if has_tablespaces == "t":
            self.log.setdefault("tablespaces_after", self.log.get("until", 0))
        elif "tablespaces_after" in self.log:
            self.log.pop("identity", None)
        if (transactions, backups) == (self.transactions, self.log["backups"]) and \
                position_of(lsn) // SEGMENT_BYTES <= self.sent + 1:
            self.log["until"] = now
            return
        _, self.transactions, lsn = self.server.query(
            "SELECT pg_current_xact_id(); SELECT pg_current_snapshot(); SELECT pg_switch_wal()").split()
        self.mark = {"marked": now, "until": now, "last": (position_of(lsn) - 1) // SEGMENT_BYTES, "backups": backups,
                     "timeline": self.timeline, **({"from": backups[0]["at"]} if backups else {})}

    def send(self, deadline: float) -> None:
        with ThreadPoolExecutor(SEGMENTS_AT_ONCE) as pool:
            while self.mark and self.sent < self.mark["last"]:
                if time.monotonic() > deadline:
                    return
                numbers = range(self.sent + 1, self.mark["last"] + 1)[:SEGMENTS_AT_ONCE]
                list(pool.map(self.push, [segment_name(self.timelines, number) for number in numbers]))
                self.sent = numbers[-1]
        if self.mark:
            self.log |= self.mark | {"digest": self.digest_of(self.sent)}
            self.mark = {}

    # ---- Base backups ----

    def due_backup(self, keep_s: int) -> str:
        """None while nothing changes. One that is not full may still send most of the data."""
        if not self.backups:
            return "full"
        last, full = self.backups[-1], [backup for backup in self.backups if backup["type"] == "full"][-1]
        if time.time() - full["at"] > min(FULL_EVERY_S, keep_s) and self.sent > full["end"] // SEGMENT_BYTES + 2:
            return "full"
        segments = self.sent - last["end"] // SEGMENT_BYTES
        return "incr" if segments > max(SEGMENTS_BETWEEN_BACKUPS, 4 * last["data_bytes"] // SEGMENT_BYTES) else ""

    def list_backups(self) -> Any:
        stanza = json.loads(self.repository.stanza(self.log, "info", "--output=json"))[0]
        if not stanza["backup"]:
            raise Failure(f"pgBackRest lists no base backup: {stanza['status']['message']}")
        return stanza["backup"]

    def back_up(self, kind: str) -> None:
        say(f"taking a base backup ({kind})")
        self.repository.stanza(self.log, "backup", f"--type={kind}", "--no-archive-check", "--no-expire-auto",
                               "--start-fast", *self.options)
        end, made = self.server.query("SELECT pg_current_wal_lsn()"), self.list_backups()[-1]
        self.backups = [*self.backups, {"label": made["label"], "type": made["type"], "at": time.time(),
                                        "end": position_of(end), "data_bytes": made["info"]["size"],
                                        "bytes": made["info"]["repository"]["delta"]}]

    def expire(self, horizon: float) -> None:
        first = max((index for index, backup in enumerate(self.backups)
                     if backup["type"] == "full" and backup["at"] <= horizon), default=0)
        if first:
            count = sum(one["type"] == "full" and one["label"] >= self.backups[first]["label"]
                        for one in self.list_backups())
            self.repository.stanza(self.log, "expire", f"--repo1-retention-full={count}", "--repo1-retention-history=0")
            self.backups = self.backups[first:]


def expire_logs(repository: Repository, catalog: Settings, horizon: float, goes_on: bool) -> None:
    """Those that have ended."""
    for log in catalog["logs"][:-1 if goes_on else None]:
        if not log["backups"] or log["until"] < horizon:
            repository.pgbackrest("database", "repo-rm", "--recurse", log["id"])
            catalog["logs"].remove(log)
