"""Sends the data directory's files: as a snapshot of restic from time to time, and as change sets in between."""
import json
import os
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Optional

from postgresql.server import FAILURES, MIB, Failure, Settings
from .changes import ChangeSet, NeedsSnapshot, change_name
from .hooks import Hooks, is_held
from .periods import clock_offset, find_break
from .repository import Repository, exclusion_options
from .scan import UNKNOWN_VERSION, Versions, has_changed, scan_files
from .snapshots import SPARSE_S, adopt_snapshots, forget_newest, listed_snapshot_ids
from .sqlite_copy import SQLITE_FILES, Mirror, SqliteCopy

AWAITS_RELEASE = ".memories-awaits-release"  # for node/updater/release.py
LEFT_OUT = ".memories-restore", AWAITS_RELEASE, "lost+found"
GAPS_MAX = 100
UNREAD_NAMES_MAX = 5  # for each snapshot in the catalog
CHANGES_MAX = 360  # after one snapshot; a restore reads them all
# What a snapshot is assumed to cost.
SNAPSHOT_BYTES_MIN = 4 * MIB
SNAPSHOT_BYTES_PER_FILE = 100


class Files:
    def __init__(self, repository: Repository, settings: Settings, home: Path) -> None:
        self.repository = repository
        self.settings = settings
        self.layout = settings["layout"]["files"]
        self.hooks = Hooks(settings, home)
        self.copies = home / "copies"
        self.left_out = {*LEFT_OUT, *self.layout.get("left_out", [])}
        self.databases: dict[str, SqliteCopy] = {}
        self.uncopied: list[str] = []  # the other databases
        self.doubt = ""
        self.is_fresh = False

        # The last transfer. A change set may continue only `snapshot`, which is empty after a failure.
        self.snapshot: Settings = {}
        self.sent: Versions = {}
        self.sent_databases: object = None
        self.summary: Settings = {}
        self.change_bytes = 0
        self.offset: Optional[float] = None

    # ---- What there is to send ----

    def copy_databases(self, paths: set[str]) -> None:
        """A database without a copy is sent like any other file, and does not hold up the rest."""
        moved = self.layout.get("moved", {})
        previous, self.databases = self.databases, {}
        self.uncopied = []
        for path in sorted(paths):
            target = self.copies / moved.get(path, path)
            copy = previous.get(path) or SqliteCopy(path, target, self.settings["has_accounts"])
            try:
                copy.update()
                self.databases[path] = copy
            except FAILURES as failure:
                if path in moved:
                    raise Failure(f"{path}: {failure}")
                if os.path.lexists(path):
                    self.uncopied.append(path)
                    self.doubt = (f"the SQLite database {path} can't be copied, so it may be inconsistent in the "
                                  f"archive: {failure}")

        for path in self.stale_databases():
            self.doubt = (f"the SQLite database {path} can't be copied without blocking its writers; set "
                          "journal_mode=wal for it")

    def stale_databases(self) -> list[str]:
        return [path for path, copy in self.databases.items() if not copy.is_consistent]

    def database_access(self) -> object:
        return {path: copy.access for path, copy in self.databases.items()} | dict.fromkeys(self.uncopied)

    def database_files(self) -> list[str]:
        return [path + suffix for path in self.databases for suffix in SQLITE_FILES]

    def unsent_mirrors(self) -> list[Mirror]:
        mirrors = [mirror for copy in self.databases.values() if copy.is_consistent for mirror in copy.mirrors]
        return [mirror for mirror in mirrors if mirror.has_unsent()]

    def scan(self) -> Versions:
        """Updates the copies of databases, and returns the other files."""
        versions, databases = scan_files(self.left_out, {} if self.doubt else self.sent)
        self.doubt = ""
        self.copy_databases(databases)

        replaced = tuple(path + "/" for path in self.layout.get("replaced", []))
        for path in self.database_files() + [path for path in versions if path.startswith(replaced)]:
            versions.pop(path, None)
        return versions

    # ---- Snapshots ----

    def remove_unused_copies(self) -> None:
        self.copies.mkdir(exist_ok=True)
        used = {mirror.target for copy in self.databases.values() for mirror in copy.mirrors}
        for path in sorted(self.copies.rglob("*"), reverse=True):
            if path.is_file() and path not in used:
                path.unlink()
            elif path.is_dir() and not any(path.iterdir()):
                path.rmdir()

    def run_restic(self, part: Settings, versions: Versions, parent: Optional[str]) -> Settings:
        """Makes `versions` match the snapshot: files may have appeared since the scan, and directories have moved."""
        root = os.getcwd() + "/"
        unseen = {path for path in versions if path.endswith("/") and path.isprintable()}

        def note_path(path: str) -> None:
            if path.startswith(root) and path != root:
                versions.setdefault(path.removeprefix(root), UNKNOWN_VERSION)
                unseen.discard(path.removeprefix(root))

        self.remove_unused_copies()
        skipped = [*self.left_out, *self.layout.get("replaced", []), *self.database_files()]
        exclusions = exclusion_options([root + path for path in skipped], self.copies.with_name("excluded"))
        summary = self.repository.snapshot(
            f"--host={part['host']}", f"--parent={parent}" if parent else "--force",
            *exclusions, os.getcwd(), self.copies,
            on_path=note_path, timeout_s=self.hooks.timeout_s if parent and is_held(self.layout) else 0)

        for path in versions:
            if path[:path.rfind("/") + 1] in unseen:
                versions[path] = UNKNOWN_VERSION
        return summary

    def take_snapshot(self, catalog: Settings, part: Settings, versions: Versions) -> Settings:
        """The catalog has short ids, and restic finds neither of two snapshots that share one."""
        while True:
            summary = self.run_restic(part, versions, None if self.is_fresh else part.get("snapshot"))
            short_id = summary["snapshot_id"][:8]
            if short_id not in listed_snapshot_ids(catalog):
                return summary
            forget_newest(self.repository, short_id)

    def list_flaws(self, summary: Settings) -> Settings:
        """The members of a snapshot that tell a restore what it lacks."""
        flaws: Settings = {"stale": self.stale_databases(), "uncopied": self.uncopied}
        if unread := sorted(set(summary["unread"])):
            paths = [json.loads(f'"{escaped}"') for escaped in unread[:UNREAD_NAMES_MAX]]
            flaws["unread"] = {"paths": paths, "count": len(unread)}
        return {name: value for name, value in flaws.items() if value}

    def send_snapshot(self, catalog: Settings, part: Settings, versions: Versions, members: Settings) -> Settings:
        copied = time.time()
        self.sent = {}
        summary = self.take_snapshot(catalog, part, versions)
        snapshot = members | {"id": summary["snapshot_id"][:8], "ended": time.time(), "changes": 0}
        snapshot |= self.list_flaws(summary)

        part["snapshots"].append(snapshot)
        part |= {"snapshot": summary["snapshot_id"], "ended": snapshot["ended"], "root": os.getcwd(),
                 "copies": str(self.copies), "data_bytes": summary["total_bytes_processed"]}
        if "from" not in part:
            catalog["files"].append(part | {"from": copied, "until": copied})

        for copy in self.databases.values():
            for mirror in copy.mirrors:
                mirror.mark_sent()
        for path in summary["unread"]:
            self.doubt = f"restic can't read {path}"

        self.sent_databases = None if summary["unread"] else self.database_access()
        self.summary = {"stale": self.stale_databases()}
        self.change_bytes = 0
        return snapshot

    # ---- Change sets ----

    def pack_changes(self, versions: Versions, since: float, began: float) -> bytes:
        """Empty if nothing has changed."""
        if self.database_access() != self.sent_databases:
            raise NeedsSnapshot

        changes = ChangeSet()
        changed = [path for path, version in versions.items() if has_changed(path, version, self.sent)]
        changes.add_files(changed, [path for path in self.sent if path not in versions], self.sent, versions)
        for mirror in self.unsent_mirrors():
            changes.add_blocks(mirror, mirror.target.relative_to(self.copies))
            mirror.mark_sent()

        if not changes.paths and self.stale_databases() == self.summary["stale"]:
            return b""
        previous, self.summary = self.summary, {"since": since, "at": began, "stale": self.stale_databases()}
        return changes.finish(self.summary, previous)

    def is_snapshot_due(self) -> bool:
        """Large change sets are replaced soon, so that thinning can delete them."""
        if not self.snapshot or self.stale_databases():
            return False

        cost = max(SNAPSHOT_BYTES_MIN, SNAPSHOT_BYTES_PER_FILE * len(self.sent))
        is_large = self.change_bytes > cost and time.time() - self.snapshot["at"] >= SPARSE_S
        return bool(is_large or self.snapshot["changes"] >= CHANGES_MAX)

    # ---- A transfer ----

    def own_part(self, catalog: Settings) -> Settings:
        host = f"files-{catalog['generation']}"
        return next((part for part in catalog["files"] if part["host"] == host), {"host": host, "snapshots": []})

    def record_progress(self, part: Settings, began: float) -> None:
        if began - part["until"] > max(60, 3 * self.settings["every_s"]):
            part["gaps"] = [*part.get("gaps", []), [int(part["until"]), int(time.time())]][-GAPS_MAX:]
        part["until"] = part["snapshots"][-1]["until"] = max(began, part["from"])

    def transfer(self, catalog: Settings, wants_snapshot: bool) -> None:
        """Raises NeedsSnapshot if restic is busy, since the application must not be held during that wait."""
        part = self.own_part(catalog)
        snapshot, self.snapshot = self.snapshot, {}
        packed = b""
        with ExitStack() as held:
            if is_held(self.layout):
                held.enter_context(self.hooks.held_still())

            began, offset = time.time(), clock_offset()
            clock_break = find_break(part["snapshots"], self.offset, offset)
            versions = self.scan()
            try:
                if wants_snapshot or clock_break or [snapshot] != part["snapshots"][-1:]:
                    raise NeedsSnapshot
                snapshot = part["snapshots"][-1]
                packed = self.pack_changes(versions, snapshot["until"], began)
                has_sent = bool(packed)
            except NeedsSnapshot:
                if not self.repository.restic_turn.acquire(blocking=False):
                    raise
                held.callback(self.repository.restic_turn.release)
                snapshot = self.send_snapshot(catalog, part, versions, {"at": began, "until": began, **clock_break})
                has_sent = True

        if packed:
            self.change_bytes += self.repository.objects.put(change_name(snapshot, snapshot["changes"]), packed)
            snapshot["changes"] += 1
        self.record_progress(self.own_part(catalog), began)
        self.snapshot, self.sent, self.offset = snapshot, versions, offset
        if has_sent and not is_held(self.layout):
            self.hooks.run_hook("after")

    def save(self, catalog: Settings, is_fresh: bool) -> bool:
        """is_fresh: rely on no earlier snapshot. Returns False if the transfer has to wait; see also `doubt`.

        A snapshot that is merely due follows a change set, which keeps the lag short, and waits for no expiry.
        """
        if self.hooks.is_backup_at_work():
            return False

        adopt_snapshots(self.repository, catalog["files"])
        self.is_fresh = is_fresh
        try:
            self.transfer(catalog, is_fresh)
        except NeedsSnapshot:
            with self.repository.restic_turn:
                self.transfer(catalog, True)

        if self.is_snapshot_due() and self.repository.restic_turn.acquire(blocking=False):
            try:
                self.transfer(catalog, True)
            finally:
                self.repository.restic_turn.release()
        return True
