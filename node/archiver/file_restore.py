"""Restores the data directory's files to a point in time: a snapshot, and the change sets that follow it."""
import copy
import io
import json
import os
import subprocess
import tarfile
from contextlib import suppress
from math import inf
from pathlib import Path
from typing import Optional

from postgresql.server import FAILURES, Settings, say
from .changes import change_names
from .hooks import is_held
from .moments import as_time
from .outcome import Outcome
from .periods import find_period
from .programs import ProgramFailure
from .repository import Repository, as_pattern, in_batches
from .restored_tree import RestoredTree, summary_of
from .salvage import remove_tree, repair_restic_keys, restore_snapshot
from .snapshots import adopt_snapshots, seconds_of
from .sqlite_copy import COPIED_FILES, TICK_NS

FALLBACKS_MAX = 3  # earlier snapshots to try


class FileRestore:
    def __init__(self, repository: Repository, recipe: Settings, outcome: Outcome) -> None:
        self.repository = repository
        self.outcome = outcome
        self.part = recipe["files"]
        self.layout = recipe["layout"]["files"]
        self.keys = recipe.get("restic_keys", {})
        self.moment = inf if recipe["is_last"] else recipe["moment"]
        self.side = Path(".memories-restore").resolve()
        self.tree = RestoredTree(self.side / "base", self.part)
        self.reached = 0.0  # the files are known to have been like this then
        self.stale: dict[str, float] = {}  # for databases without a consistent copy then: the time of the last, or 0

    # ---- The snapshot ----

    def choose_snapshot(self) -> int:
        """The last one that was complete by then, or else the first."""
        if self.moment >= self.part["ended"] and "snapshots" not in self.part:  # This saves a listing of thousands.
            self.part["snapshots"] = [{"id": self.part["snapshot"], "at": self.part["ended"], "changes": 0,
                                       "ended": self.part["ended"], "until": self.part["until"]}]
        adopt_snapshots(self.repository, [self.part])

        snapshots = self.part["snapshots"]
        if self.moment == inf:
            return len(snapshots) - 1

        index = find_period(snapshots, self.moment, "the files", self.outcome)
        if index is None and snapshots[0]["at"] > self.part["from"] + 15:
            self.outcome.lacks([f"the archive's earliest files are from {as_time(snapshots[0]['at'])}"])
        if index and snapshots[index]["ended"] > self.moment:
            return index - 1
        return index or 0

    def try_snapshot(self, snapshot: Settings) -> bool:
        remove_tree(self.side)
        try:
            lost = restore_snapshot(self.repository, snapshot["id"], self.side / "base", self.keys)
            reason = "the snapshot's list of files is lost"
            if not any(Path(self.part["root"]).is_relative_to(path) for path in lost):
                self.tree.note_lost(lost)
                return True
        except ProgramFailure as failure:
            reason = str(failure)[:300]

        self.outcome.lacks([f"the snapshot of {as_time(snapshot['at'])} is unreadable, so the files lack the changes "
                            f"that only this snapshot contained ({reason})"])
        return False

    def refuse_later_databases(self, snapshot: Settings) -> None:
        """A copy's time of modification is when it was made. Only a first snapshot can end after the moment."""
        for name in self.tree.copied_files() if snapshot["ended"] > self.moment else []:
            if (copied := (self.tree.copies / name).stat().st_mtime) > self.moment:
                self.tree.note_missing([name], f"is left out, since its first copy is from {as_time(copied + 1)}")
                (self.tree.copies / name).unlink()

    # ---- What follows it ----

    def read_changes(self, name: str) -> Optional[tarfile.TarFile]:
        packed = self.repository.objects.get(name)
        return tarfile.open(fileobj=io.BytesIO(packed), mode="r:") if packed else None

    def note_lost_changes(self, count: int, last: Settings) -> None:
        """last: the summary of the last one, if a later set has it."""
        reason = f"lacks the changes after {as_time(self.reached)}"
        if count == 1 and last:
            self.tree.note_missing(last["paths"] if last["since"] < self.moment else [], reason)
        elif count:
            self.tree.note_missing(self.tree.copied_files(), reason)
            self.outcome.lacks([f"{count} of the file transfers after {as_time(self.reached)} can't be read"])

    def apply_changes(self, snapshot: Settings) -> bool:
        """Returns whether the moment lies after all of the snapshot's change sets."""
        self.reached = min(snapshot["at"], snapshot["until"])
        self.stale = dict.fromkeys(snapshot.get("stale", []), 0.0)
        lost_count = 0
        for name in change_names(snapshot):
            if (tar := self.read_changes(name)) is None:
                lost_count += 1
                continue

            summary = summary_of(tar)
            self.note_lost_changes(lost_count, summary["previous"])
            lost_count = 0
            if summary["ended"] > self.moment:
                self.reached = min(summary["since"], self.moment)
                if not is_held(self.layout):
                    self.tree.apply_files(tar, summary["since"] - TICK_NS / 1e9, self.moment)
                return False

            self.tree.apply_removals(tar)
            self.tree.apply_files(tar)
            self.tree.apply_blocks(tar)
            self.reached = summary["at"]
            self.stale = {path: self.stale.get(path, summary["since"]) for path in summary["stale"]}

        self.note_lost_changes(lost_count, {})
        if not lost_count and not snapshot.get("is_thinned"):
            self.reached = min(snapshot["until"], self.moment)
        return True

    def add_from_later(self, snapshot: Settings, since: float) -> None:
        """Adds the files of a later snapshot that had got their content between that time and the moment."""
        later = self.side / "later"
        with self.repository.restic_output("ls", "--no-lock", snapshot["id"]) as listing:
            files = (node for node in map(json.loads, listing) if node.get("type") in ("file", "symlink"))
            paths = [node["path"] for node in files if node["path"].startswith(self.part["root"] + "/")
                     and since - 1 <= seconds_of(node["ctime"]) <= self.moment]

        for batch in in_batches(paths):
            self.repository.restic("restore", "--no-lock", snapshot["id"], f"--target={later}",
                                   *(f"--include={as_pattern(path)}" for path in batch))
        if paths:
            subprocess.run(["cp", "-alT", "--remove-destination", later, self.side / "base"], check=True)
        remove_tree(later)

    def add_last_files(self, successors: list[Settings]) -> None:
        """Files that commands have held still fit only each other."""
        if self.reached >= self.moment or is_held(self.layout):
            return
        try:
            for snapshot in successors:
                self.add_from_later(snapshot, self.reached)
                if snapshot["at"] > self.moment:
                    return
                if snapshot["changes"] and (tar := self.read_changes(change_names(snapshot)[0])):
                    self.tree.apply_files(tar, snapshot["at"], self.moment)
                    return
        except (ProgramFailure, subprocess.CalledProcessError):
            say(f"files that were written after {as_time(self.reached)} may be missing")

    def replace_torn(self, path: str, earlier: list[Settings]) -> float:
        """Takes a database from the last snapshot that has it whole. Returns its time, or 0."""
        name = self.layout.get("moved", {}).get(path, path)
        for snapshot in [snapshot for snapshot in earlier if path not in snapshot.get("stale", [])][-1:]:
            other = copy.copy(self)
            other.tree = RestoredTree(self.side / "earlier", self.part)
            remove_tree(self.side / "earlier")
            self.repository.restic("restore", "--no-lock", snapshot["id"], f"--target={self.side}/earlier",
                                   f"--include={as_pattern(Path(self.part['copies'], name))}*")
            other.apply_changes(snapshot)
            if name in other.tree.copied_files() and name not in other.tree.missing:
                for file in (name + suffix for suffix in COPIED_FILES):
                    if not (other.tree.copies / file).exists():  # Format 1 has only the database.
                        (other.tree.copies / file).touch()
                    os.replace(other.tree.copies / file, self.tree.copies / file)
                return other.stale.get(path, other.reached)
        return 0

    def report_stale(self, earlier: list[Settings]) -> None:
        """For the last moment, a database's last consistent copy is what was asked for."""
        for path, copied in self.stale.items():
            if not (copied := copied or self.replace_torn(path, earlier)):
                self.tree.note_missing([path], "never had a consistent copy, and may be damaged")
            elif self.moment == inf:
                say(f"{path} is from {as_time(copied)}, when it could last be copied")
            else:
                self.tree.note_missing([path], f"is from {as_time(copied)}, when it could last be copied")

    def run(self) -> None:
        """Into the working directory."""
        with suppress(*FAILURES):
            repair_restic_keys(self.repository, self.keys)

        wanted = self.choose_snapshot()
        snapshots = self.part["snapshots"]
        candidates = range(wanted, -1, -1)[:1 + FALLBACKS_MAX]
        base = next((index for index in candidates if self.try_snapshot(snapshots[index])), None)
        if base is None:
            remove_tree(self.side)
            self.tree.root.mkdir(parents=True)
            self.outcome.lacks([f"all files that did not change after {as_time(snapshots[wanted]['at'])} are lost"])
            base = wanted

        self.refuse_later_databases(snapshots[base])
        for snapshot in snapshots[base:wanted]:
            self.apply_changes(snapshot)
            self.tree.note_missing(self.tree.copied_files(), f"lacks the changes after {as_time(self.reached)}")
        if self.apply_changes(snapshots[wanted]):
            self.add_last_files(snapshots[wanted + 1:wanted + 3])

        self.tree.note_flaws(snapshots[wanted])
        self.report_stale(snapshots[:wanted])
        self.outcome.lacks(f"{path} {reason}" for path, reason in sorted(self.tree.missing.items()))
        self.outcome.times["files_at"] = as_time(self.reached)
        self.tree.move_here(self.layout.get("moved", {}).values())
        remove_tree(self.side)
