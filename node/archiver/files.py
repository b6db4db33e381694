"""The data directory's files, as snapshots of restic: taking them, thinning them, and restoring a moment."""
import calendar
import hashlib
import json
import os
import re
import shutil
import sqlite3
import stat
import subprocess
import sys
import time
from contextlib import contextmanager, suppress
from operator import itemgetter
from pathlib import Path
from typing import Iterator

from postgresql.server import Failure, Settings, say
from .repository import Repository, require_space

AWAITS_RELEASE = ".memories-awaits-release"  # for node/updater/release.py
LEFT_OUT = ".memories-restore", AWAITS_RELEASE, "lost+found"
SQLITE_LOGS = "-wal", "-journal"
# Each snapshot is kept for a day, and then one in ten minutes: restic reads them all to find one.
DENSE_S, SPARSE_S = 86400, 600
ARGUMENTS_MAX, GAPS_MAX = 500, 100


def as_pattern(path: object) -> str:
    return re.sub(r"[\\*?\[]", r"\\\g<0>", str(path))


def is_held(layout: Settings) -> bool:
    """Whether a command of the user's holds the files still, or writes some."""
    return layout.get("before") not in (None, ["true"])


def seconds_of(text: str) -> float:
    """Of RFC 3339 in UTC."""
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S")) + float("0" + text[19:].rstrip("Z"))


# ---- SQLite, whose files can't be read one by one while they change ----

def is_sqlite(name: str, directory: int) -> bool:
    with open(os.open(name, os.O_NOFOLLOW | os.O_NONBLOCK, dir_fd=directory), "rb") as file:
        return file.read(16) == b"SQLite format 3\0"


def sqlite_version(path: str) -> list[tuple[int, int]]:
    """It has more than one member while there is a log."""
    version = []
    for suffix in "", *SQLITE_LOGS:
        with suppress(FileNotFoundError):
            info = os.lstat(path + suffix)
            version += [(info.st_size, info.st_mtime_ns)] * bool(info.st_size)
    return version


def copy_sqlite(source: str, target: str, has_accounts: str) -> None:
    """A process of its own, which becomes the file's owner. A database at rest, as an upload is, keeps its bytes."""
    owner, before = os.lstat(source), sqlite_version(source)
    with open(target, "wb") as file:
        copy = sqlite3.connect(target)
        copy.executescript("PRAGMA journal_mode = off; PRAGMA locking_mode = exclusive; PRAGMA synchronous = off")
        os.fchmod(file.fileno(), owner.st_mode & 0o777)
        if has_accounts and not os.getuid() and owner.st_uid:
            os.fchown(file.fileno(), owner.st_uid, owner.st_gid)
            os.setgroups(list({os.stat(".").st_gid, os.stat("..").st_gid} - {0}))
            os.setgid(owner.st_gid)
            os.setuid(owner.st_uid)
        if len(before) == 1:
            with open(source, "rb") as original:
                shutil.copyfileobj(original, file)
            if sqlite_version(source) == before:
                return
            file.truncate(0)
        database = sqlite3.connect(Path(source).absolute().as_uri() + "?mode=ro", uri=True, timeout=5)
        database.execute("BEGIN").execute("SELECT count(*) FROM sqlite_master").fetchall()
        database.backup(copy)


# ---- Taking snapshots ----

def is_backup_of_older_core(words: list[bytes], deployment: bytes) -> bool:
    """Cores up to 1.1 don't mark the shell of a backup, so only its script identifies it."""
    return deployment in words and any(b"await_operator;" in word for word in words)


class Files:
    def __init__(self, repository: Repository, settings: Settings, home: Path) -> None:
        self.repository, self.settings, self.layout = repository, settings, settings["layout"]["files"]
        self.copies, self.held, self.timeout_s = home / "copies", home / "held", self.layout.get("timeout_s", 300)
        self.left_out = {*LEFT_OUT, *self.layout.get("left_out", [])}
        self.databases: dict[str, object] = {}  # those of SQLite, each with the version of its copy
        self.scanned, self.doubt = 0.0, ""

    def scan(self) -> str:
        """A digest that changes with any file. That is cheaper than a run of restic, and asks the bucket nothing."""
        digest, began, databases = hashlib.sha256(), time.time(), {}
        for parent, directories, names, descriptor in os.fwalk("."):
            prefix = (parent + "/")[2:]
            directories[:] = [name for name in directories if prefix + name not in self.left_out]
            for name in directories + names:
                with suppress(FileNotFoundError, PermissionError):  # restic names what it can't read
                    info, path = os.lstat(name, dir_fd=descriptor), prefix + name
                    if stat.S_ISDIR(info.st_mode) or name.endswith("-shm"):
                        digest.update(f"{path!a} {info.st_mode} {info.st_uid}".encode())
                        continue
                    digest.update(f"{path!a} {info.st_size} {info.st_ctime_ns}".encode())
                    if stat.S_ISREG(info.st_mode) and not info.st_size % 512 and (
                            path in self.databases or info.st_ctime > self.scanned - 2) and is_sqlite(name, descriptor):
                        databases[path] = self.databases.get(path)
        if not self.scanned or self.databases.keys() - databases.keys():
            shutil.rmtree(self.copies, ignore_errors=True)
            self.copies.mkdir()
            databases = dict.fromkeys(databases)
        self.databases, self.scanned = databases, began
        return digest.hexdigest()

    def copy_database(self, path: str, copy: Path) -> None:
        if (version := sqlite_version(path)) == self.databases[path]:
            return
        self.databases[path] = None
        copy.unlink(missing_ok=True)
        copy.parent.mkdir(parents=True, exist_ok=True)
        require_space(self.copies, sum(size for size, _ in version), "a copy")
        child = subprocess.run([sys.executable, "-IS", sys.argv[0], "copy", path, copy,
                                "yes" * self.settings["has_accounts"]], capture_output=True)
        if child.returncode:
            copy.unlink(missing_ok=True)
            raise Failure(child.stderr.decode(errors="replace").strip().rpartition("\n")[2])
        self.databases[path] = version

    def copy_databases(self) -> list[str]:
        """Returns the files that the copies replace. One that can't be copied does not hold up all other files."""
        moved, self.doubt = self.layout.get("moved", {}), ""
        for path in self.databases:
            try:
                self.copy_database(path, self.copies / moved.get(path, path))
            except Failure as failure:
                self.doubt = f"SQLite's {path} can't be copied, and so may not be whole in the archive: {failure}"
                if path in moved:
                    raise Failure(f"{path}: {failure}")
        return [path + suffix for path, copied in self.databases.items() if copied
                for suffix in ("", "-shm", *SQLITE_LOGS)]

    def is_backup_at_work(self) -> bool:
        """`memories backup` runs the same commands, and its `after` waits in a shell: operations/backup/hooks.c."""
        deployment = self.settings["deployment_id"].encode()
        for path in Path("/proc").glob("[0-9]*/cmdline") if "after" in self.layout else []:
            with suppress(OSError):
                words = path.read_bytes().split(b"\0")
                if b"memories_backup=" + deployment in words or is_backup_of_older_core(words, deployment):
                    return True
        return False

    def run_hook(self, which: str) -> None:
        guard = ["timeout", "-k5", str(self.timeout_s), "sh", "-c", self.settings["as_root"], "sh"]
        if self.layout.get(which) and (code := subprocess.call(guard + self.layout[which], umask=0o22)):
            raise Failure(f"workload.backup.{which} has exited with {code}")

    def let_go(self) -> None:
        if self.held.exists() and not self.is_backup_at_work():
            self.run_hook("after")
        self.held.unlink(missing_ok=True)

    @contextmanager
    def held_still(self) -> Iterator[None]:
        """After a kill, the next process lets go."""
        self.held.touch()
        try:
            self.run_hook("before")
            yield
        finally:
            self.let_go()

    def save(self, catalog: Settings) -> None:
        began, host, digest = time.time(), f"files-{catalog['generation']}", self.scan()
        part: Settings = next((one for one in catalog["files"] if one["host"] == host), {"host": host, "from": began})
        if digest != part.get("digest") or is_held(self.layout):
            if self.is_backup_at_work():
                return
            parent = [f"--parent={part['snapshot']}", f"--tag={part['snapshot'][:8]}={part['ended']}"] \
                if "snapshot" in part else []
            with self.held_still():
                skipped = [*self.left_out, *self.layout.get("replaced", []), *self.copy_databases()]
                summary = self.repository.snapshot(
                    f"--host={host}", *parent, *(f"--exclude={as_pattern(Path.cwd() / path)}" for path in skipped),
                    Path.cwd(), self.copies, timeout_s=self.timeout_s if parent and is_held(self.layout) else 0)
            if summary["unread"]:
                self.doubt = f"restic can't read {summary['unread'][0]}"
            if began - part.get("until", began) > max(60, 3 * self.settings["every_s"]):
                part["gaps"] = [*part.get("gaps", []), [int(part["until"]), int(time.time())]][-GAPS_MAX:]
            part |= {"snapshot": summary["snapshot_id"], "ended": time.time(), "root": os.getcwd(),
                     "copies": str(self.copies), "data_bytes": summary["total_bytes_processed"]}
        part |= {"digest": "" if self.doubt else digest, "until": began}
        catalog["files"] += [part] * (part not in catalog["files"])
        if self.doubt:
            raise Failure(self.doubt)


# ---- Using them ----

def list_snapshots(repository: Repository) -> list[Settings]:
    """The oldest first. A snapshot's end is a tag of the next one; if that is gone, it is guessed."""
    found = json.loads(repository.restic("snapshots", "--no-lock")) or []
    ends = dict(tag.split("=") for one in found for tag in one.get("tags") or [] if tag.count("=") == 1)
    return sorted(({"id": one["id"], "host": one["hostname"], "at": (at := seconds_of(one["time"])),
                    "ended": float(ends.get(one["id"][:8], at + 60))} for one in found), key=itemgetter("at"))


def expire_snapshots(repository: Repository, catalog: Settings, horizon: float) -> None:
    """Also those of releases. The last of a period stays, since it tells how the files were until the next change."""
    catalog["files"] = [part for part in catalog["files"] if part["until"] >= horizon or part is catalog["files"][-1]]
    while catalog["releases"][1:] and catalog["releases"][1]["at"] <= horizon:
        del catalog["releases"][0]
    hosts = {part["host"] for part in catalog["files"]}
    snapshots = [one for one in list_snapshots(repository) if re.fullmatch(r"files-\d+|releases", one["host"])]
    periods = {(one["host"], 0 if one["ended"] <= horizon else one["at"] // SPARSE_S
                if one["at"] < catalog["clock"] - DENSE_S else one["id"]): one["id"][:8]
               for one in snapshots if one["host"] in hosts}
    kept = {*periods.values(), *(entry["snapshot"][:8] for entry in catalog["files"] + catalog["releases"])}
    expired = [one["id"] for one in snapshots if one["id"][:8] not in kept]
    for first in range(0, len(expired), ARGUMENTS_MAX):
        repository.restic("forget", *expired[first:first + ARGUMENTS_MAX])
    if expired:
        repository.restic("prune", "--max-unused=20%", "--max-repack-size=256M")


def add_changes(repository: Repository, part: Settings, snapshot: str, times: tuple[float, float], side: Path) -> None:
    """Adds the files of a later snapshot that had got their content between these times."""
    with repository.restic_output("ls", "--no-lock", snapshot) as listing:
        paths = [node["path"] for node in map(json.loads, listing) if node.get("type") in ("file", "symlink")
                 and node["path"].startswith(part["root"] + "/") and times[0] <= seconds_of(node["ctime"]) <= times[1]]
    for first in range(0, len(paths), ARGUMENTS_MAX):
        repository.restic("restore", "--no-lock", snapshot, f"--target={side}/later",
                          *(f"--include={as_pattern(path)}" for path in paths[first:first + ARGUMENTS_MAX]))
    if paths and subprocess.call(["cp", "-alT", "--remove-destination", side / "later", side / "base"]):
        say("some files are as they were a little before that moment")
    remove_tree(side / "later")


def remove_tree(path: Path) -> None:
    subprocess.run(["sh", "-c", 'find "$0" -type d -exec chmod u+rwx {} +; rm -rf "$0"', path], capture_output=True)


def restore_files(repository: Repository, recipe: Settings) -> None:
    """Into the working directory. Files that commands have held still fit only each other."""
    part, moment, side = recipe["files"], recipe["moment"], Path(".memories-restore").absolute()
    snapshots = [{"id": part["snapshot"]}] if recipe["is_last"] or moment >= part["ended"] else \
        [one for one in list_snapshots(repository) if one["host"] == part["host"]]
    while snapshots[1:] and snapshots[1]["ended"] <= moment:
        del snapshots[0]
    repository.restic("restore", "--no-lock", snapshots[0]["id"], f"--target={side}/base")
    for before, later in zip(snapshots, snapshots[1:]):
        if before["at"] <= moment and not is_held(recipe["layout"]["files"]):
            add_changes(repository, part, later["id"], (before["at"] - 1, moment), side)
    root, copies = (Path(f"{side}/base{part[name]}") for name in ("root", "copies"))
    for copy in [path for path in copies.rglob("*") if path.is_file()]:
        if (target := root / copy.relative_to(copies)).parent == target.parent.resolve():
            os.renames(copy, target)
    subprocess.run(["sh", "-ec", 'find "$0" "(" -type b -o -type c ")" -delete; cp -alT "$0" .', root], check=True)
    remove_tree(side)
