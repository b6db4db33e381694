"""The service memories-archive. In each round it sends what has changed, and then the catalog. What may take long goes
on in a thread, over several rounds. It runs in the node's data directory; its own files are in `home`:

    archiver.py, settings.json   from the last command; the service starts again when they change
    releases/, copies/, held     see releases.py, sqlite_copy.py and hooks.py
    claimed                      {"to", "at"}: the address whose catalog it has written, and when
    had-data, had-files          empty; see refuse_loss and emptied.py
    wake                         begins a round at once
    verify                       begins a verification of all content
    status.json                  see `report`; after its "good_until" the archive lags
"""
import http.client
import json
import os
import signal
import sys
import threading
import time
import urllib.request
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Callable, Optional

from postgresql.server import Failure, Settings, put_file, say
from .base_backups import due_backup, take_base_backup
from .catalog import CatalogWriter, read_catalog
from .emptied import find_emptied
from .files import Files
from .moments import safe_until
from .primary import Slot, find_primary
from .releases import resend_release, send_releases, send_spare
from .repository import Repository
from .retention import DAY_S, adopt_keep, advance_horizon, pause_expiry
from .salvage import read_restic_keys, remove_abandoned_locks
from .shipper import Shipper
from .upkeep import Upkeep, damage_of, notices_of
from .wal import TABLESPACES
from .writers import SILENT_ROUNDS, Pending, claim

LAG_ROUNDS, LAG_MIN_S, LAG_MORE_S = 6, 30, 900
PROMISED_ROUNDS, PROMISED_MIN_S = 3, 60
LAST_ROUND_S, TICK_S = 15, 0.2
HOSTS_MAX = 10
UPKEEP_OF_FILES = "verification and expiry of the files"
UPKEEP_OF_DATABASE = "verification and expiry of the database"
Work = Callable[[], object]


def read_document(path: Path) -> Settings:
    with suppress(FileNotFoundError, ValueError):
        return dict(json.loads(path.read_text()))
    return {}


class Task:
    """Work in a thread of its own. It rests as long as it has worked; after a success, for at most some seconds."""

    def __init__(self, attempt: Callable[[Work], bool]) -> None:
        self.attempt, self.thread, self.took_s, self.rests_until = attempt, threading.Thread(), 0.0, 0.0

    def begin(self, work: Work, is_urgent: bool = False) -> None:
        def run() -> None:
            began, has_worked = time.monotonic(), self.attempt(work)
            self.took_s = time.monotonic() - began
            self.rests_until = time.monotonic() + min(self.took_s, 5 if has_worked else 300)

        if not self.thread.is_alive() and (is_urgent or time.monotonic() > self.rests_until):
            self.thread = threading.Thread(target=run, daemon=True)
            self.thread.start()

    def wait(self, timeout_s: float) -> None:
        if self.thread.is_alive():
            self.thread.join(timeout_s)


class Archiver:
    def __init__(self, home: Path) -> None:
        self.home, self.settings, self.began = home, read_document(home / "settings.json"), time.monotonic()
        self.repository, self.every_s = Repository(self.settings["access"], home), self.settings["every_s"]
        self.files = Files(self.repository, self.settings, home) if "files" in self.settings["layout"] else None
        self.database = self.settings["layout"].get("database")
        self.slot = Slot(self.database)
        self.shipper: Optional[Shipper] = None
        self.catalog: Settings = {}  # as this process has claimed it, and goes on with it
        self.writer: Optional[CatalogWriter] = None
        self.upkeep: Optional[Upkeep] = None
        self.snapshots = Task(partial(self.attempt, "files"))
        self.spares = Task(partial(self.attempt, "spare release"))
        self.first_backups = Task(partial(self.attempt, "base backup"))
        self.backups = Task(partial(self.attempt, "base backup"))
        self.heartbeats = Task(partial(self.attempt, "heartbeat"))
        self.problems: dict[str, tuple[str, float]] = {}  # by what has failed: why, and since when
        self.status = read_document(home / "status.json")
        self.is_unlocked, self.stops_since = False, 0.0
        self.is_database_down = False

    def attempt(self, what: str, work: Work) -> bool:
        try:
            work()
        except Exception as error:  # Even a defect must reach the status, and not just end a thread.
            text, since = self.problems.get(what, ("", time.time()))
            self.problems[what] = f"{what}: {error}".removeprefix("round: "), since
            if self.problems[what][0] != text:
                say(self.problems[what][0])
            return False
        if self.problems.pop(what, None):
            say(f"{what}: working again")
        return True

    def is_standby(self) -> bool:
        return not self.files and not find_primary(self.database)

    # ---- What takes long ----

    def send_files(self, catalog: Settings) -> None:
        was_unlocked, self.is_unlocked = self.is_unlocked, False
        if not catalog["releases"]:
            self.repository.create_files()
            catalog["restic_keys"] = read_restic_keys(self.repository)
        if not was_unlocked:
            remove_abandoned_locks(self.repository, catalog["hosts"])

        send_releases(self.repository, self.home / "releases", catalog)
        if is_fresh := bool(catalog.get("resend")):
            resend_release(self.repository, self.home / "releases", catalog)
        if self.files:
            if not self.files.save(catalog, is_fresh):
                return
            pause_expiry(catalog, find_emptied(self.home))
        if is_fresh:
            catalog["resend"] = False

        if self.files and self.files.doubt:
            raise Failure(self.files.doubt)
        self.is_unlocked = UPKEEP_OF_FILES not in self.problems

    def care_for_files(self, upkeep: Upkeep) -> None:
        if not self.stops_since and upkeep.are_files_due(bool(self.problems.keys() & {"files", UPKEEP_OF_FILES})):
            self.attempt(UPKEEP_OF_FILES, upkeep.tend_files)
        if upkeep.catalog["releases"]:
            send_spare(self.repository, self.home / "releases", upkeep.catalog)

    def care_for_database(self, upkeep: Upkeep, shipper: Optional[Shipper]) -> None:
        is_requested = "is_requested" in upkeep.database.state
        has_failed = bool(self.problems.keys() & {"log", "base backup", UPKEEP_OF_DATABASE})
        is_tended = not self.stops_since and upkeep.is_database_due(has_failed)
        if is_tended:
            self.attempt(UPKEEP_OF_DATABASE, partial(upkeep.tend_database, shipper, bool(self.database)))

        if shipper:
            self.back_up(shipper, is_requested and is_tended)

    def back_up(self, shipper: Shipper, is_recheck: bool = False) -> None:
        if kind := due_backup(shipper, shipper.catalog["keep_s"], is_recheck):
            take_base_backup(shipper, kind)
            (self.home / "wake").touch()

    def call_heartbeat(self) -> None:
        """Some errors would repeat the URL."""
        request = urllib.request.Request(self.settings["heartbeat"], headers={"User-Agent": "memories"})
        try:
            urllib.request.urlopen(request, timeout=10).close()
        except (ValueError, http.client.HTTPException) as error:
            raise Failure(type(error).__name__)

    # ---- A round ----

    def publish(self, writer: CatalogWriter) -> Settings:
        written = writer.write(is_stopped=0 < self.stops_since <= safe_until(writer.catalog))
        with suppress(OSError):
            put_file(self.home / "claimed", json.dumps({"to": self.repository.address, "at": written["seen"]}))
        return written

    def publish_if_current(self, writer: CatalogWriter) -> Settings:
        if not writer.is_current():
            raise Failure("the archive no longer exists, or another deployment now writes to it")
        return self.publish(writer)

    def check_found(self, found: Settings) -> None:
        """A machine that was made from a snapshot of this one's disk would pass for the same writer."""
        claimed = read_document(self.home / "claimed")
        if claimed.get("to") != self.repository.address:
            return
        if not found:
            raise Failure("the archive no longer exists. Restore the archive, or set backup.archive.to to another "
                          "location")
        if self.files and found["writer"] == self.settings["writer"] and found["seen"] > max(
                claimed["at"] + 2 * self.every_s * (not self.catalog), time.time() - SILENT_ROUNDS * self.every_s):
            raise Failure("another machine with a copy of this node's disk is writing to the archive")

    def hold_catalog(self) -> tuple[CatalogWriter, Upkeep]:
        if self.writer and self.upkeep and self.writer.is_current():
            return self.writer, self.upkeep

        found = read_catalog(self.repository)
        try:
            self.check_found(found)
            claimed = claim(found, self.settings, time.monotonic() - self.began)
        except Failure:
            self.status, self.slot.needed = {}, -1 if found else self.slot.needed
            raise

        hosts = dict.fromkeys([os.uname().nodename, *claimed.get("hosts", [])])
        self.writer = CatalogWriter(self.repository, claimed | {"hosts": list(hosts)[:HOSTS_MAX]})
        self.catalog, self.shipper, self.slot.needed = self.writer.catalog, None, 0
        self.is_unlocked = False
        adopt_keep(self.catalog, self.settings)
        self.upkeep = Upkeep(self.repository, self.catalog, partial(self.publish_if_current, self.writer))
        self.publish(self.writer)
        return self.writer, self.upkeep

    def refuse_loss(self) -> None:
        """The core keeps this file among the data. What is left of them must not become the archive's last moment."""
        if os.path.lexists(".memories-lineage"):
            with suppress(OSError):
                put_file(self.home / "had-data", "")
        elif (self.home / "had-data").exists():
            raise Failure("the data directory was emptied, so archiving is paused until the next command that "
                          "changes the deployment; `memories restore --at` restores the data")

    def mark_log(self) -> None:
        server = find_primary(self.database)
        self.is_database_down = not server
        if not server:
            raise Failure("it does not run")
        if not (self.shipper and self.shipper.is_current()):
            self.shipper, self.slot.needed = None, 0
            self.shipper = Shipper(self.repository, server, self.catalog)
        if self.stops_since:
            self.shipper.end_segment_soon()
        self.shipper.set_mark()

    def send_changes(self, is_urgent: bool) -> None:
        """The files are read behind the log's mark, so that rows find theirs."""
        self.refuse_loss()
        writer, upkeep = self.hold_catalog()
        with suppress(FileNotFoundError):
            (self.home / "verify").unlink()
            upkeep.files.request()
            upkeep.database.request()

        shipper = self.shipper if self.database and self.attempt("database", self.mark_log) else None
        self.snapshots.begin(partial(self.send_files, self.catalog), is_urgent)
        if shipper and not shipper.log["backups"]:  # It must not wait for the verification of earlier logs.
            self.first_backups.begin(partial(self.back_up, shipper))
        else:
            self.backups.begin(partial(self.care_for_database, upkeep, shipper))
        began = time.monotonic()
        if shipper:
            self.attempt("log", partial(shipper.send, began + self.every_s))
            self.slot.needed = shipper.sent
        self.snapshots.wait(began + (3 if is_urgent else self.every_s / 2) - time.monotonic())
        self.spares.begin(partial(self.care_for_files, upkeep), is_urgent)
        self.spares.wait(1 if is_urgent else 0)
        if self.is_standby():  # its successor may have the catalog by now
            return

        written = self.publish(writer)
        faults = [f"the archive is damaged: {text}" for text in damage_of(written)]
        has_failed = self.problems.keys() & {UPKEEP_OF_FILES, UPKEEP_OF_DATABASE}
        if upkeep.is_overdue() and (has_failed or time.monotonic() > self.began + DAY_S):
            faults.append("the archive's verification, or its deletion of expired backups, has not succeeded for "
                          "over a day")
        self.status = {"until": safe_until(written), "fault": "; ".join(faults) or None,
                       "verified": min(turn["at"] for turn in written["verified"].values()),
                       "notice": "; ".join(notices_of(written)) or None}

    def take_round(self, is_urgent: bool) -> None:
        before = self.status.get("until", 0)
        try:
            self.send_changes(is_urgent)
        except Pending as pending:
            say(str(pending))
        if self.status.get("until", 0) > before and self.good_until() > time.time() and not self.status["fault"]:
            advance_horizon(self.catalog, self.status["until"])
            if self.settings.get("heartbeat"):
                self.heartbeats.begin(self.call_heartbeat)

    def good_until(self) -> float:
        """Large files take their time, and wait for an expiry."""
        times = [self.status.get("until", 0) or self.status.get("standby_at", 0),
                 *(since for what, (_, since) in list(self.problems.items()) if what in ("files", "base backup"))]
        is_waiting = self.spares.thread.is_alive() and self.snapshots.thread.is_alive() and not self.problems
        more_s = LAG_MORE_S if is_waiting else min(3 * self.snapshots.took_s, LAG_MORE_S)
        return float(min(times) + max(LAG_MIN_S, LAG_ROUNDS * self.every_s) + more_s)

    def report(self) -> None:
        problems = [self.problems["round"]] if "round" in self.problems else list(self.problems.values())
        problems += [(TABLESPACES, 0)] * bool(self.shipper and "tablespaces_after" in self.shipper.log)
        awaits_database = self.is_database_down and "database" in self.problems and "round" not in self.problems
        with suppress(OSError):
            put_file(self.home / "status.json", json.dumps(self.status | {
                "problem": "; ".join(text for text, _ in problems) or None, "good_until": self.good_until(),
                "promised_s": max(PROMISED_MIN_S, PROMISED_ROUNDS * self.every_s),
                "awaits_database": awaits_database, "at": time.time()}))

    def run(self) -> None:
        """Before it stops, it sends the last changes."""
        if self.database:
            self.slot.start()
        if self.files:
            self.attempt("files", self.files.hooks.let_go)
        due, was_standby = 0.0, False
        while not self.stops_since:
            is_standby, is_woken = self.is_standby(), (self.home / "wake").exists()
            if is_woken or is_standby != was_standby or time.monotonic() >= due:
                due, was_standby = time.monotonic() + self.every_s, is_standby
                (self.home / "wake").unlink(missing_ok=True)
                if not is_standby:
                    self.attempt("round", partial(self.take_round, is_woken))
                elif Path(self.database["directory"], "standby.signal").exists():
                    self.problems, self.status = {}, {"standby_at": time.time()}
                    self.writer = None  # If its first write has failed, the next primary takes the same epoch.
                if "database" in self.problems:  # it may be starting
                    due = min(due, time.monotonic() + max(1, time.time() - self.problems["database"][1]))
                self.report()
            time.sleep(TICK_S)
        while not self.is_standby() and self.attempt("round", partial(self.send_changes, True)):
            if self.status.get("until", 0) >= self.stops_since or self.problems.keys() & {"database", "log", "files"}:
                break


def serve(home: Path) -> None:
    def version() -> list[int]:
        return [(home / name).stat().st_mtime_ns for name in ("archiver.py", "settings.json")]

    first, archiver = version(), Archiver(home)
    for path in home.glob("restic-temp-*"):
        path.unlink()
    os.setpriority(os.PRIO_PROCESS, 0, max(5, os.getpriority(os.PRIO_PROCESS, 0)))
    signal.signal(signal.SIGTERM, lambda *_: setattr(archiver, "stops_since", time.time()))
    rounds = threading.Thread(target=archiver.run, daemon=True)
    rounds.start()
    while rounds.is_alive() and not archiver.stops_since:
        if version() != first:
            os.execv(sys.executable, [sys.executable, "-I", "-S", *sys.argv])
        time.sleep(TICK_S)
    rounds.join(0 if "round" in archiver.problems else LAST_ROUND_S)
    if archiver.files:
        archiver.files.hooks.let_go()
    os._exit(not archiver.stops_since)
