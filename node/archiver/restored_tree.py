"""A restored snapshot, to which change sets are applied. Nothing here follows a link."""
import json
import os
import re
import sqlite3
import stat
import subprocess
import tarfile
from contextlib import closing, contextmanager, suppress
from decimal import Decimal
from math import inf
from pathlib import Path
from typing import Iterable, Iterator

from postgresql.server import Failure, Settings
from .salvage import remove_tree


def member_content(tar: tarfile.TarFile, member: tarfile.TarInfo) -> bytes:
    file = tar.extractfile(member)
    return file.read() if file else b""


def summary_of(tar: tarfile.TarFile) -> Settings:
    return dict(json.loads(member_content(tar, tar.getmember("summary"))))


def members_below(tar: tarfile.TarFile, prefix: str) -> Iterator[tuple[str, tarfile.TarInfo]]:
    return ((member.name.removeprefix(prefix), member) for member in tar if member.name.startswith(prefix))


def is_plain_directory(path: Path) -> bool:
    return os.path.isdir(path) and path == path.resolve()


def path_below(top: Path, name: str) -> Path:
    if {"", ".", ".."} & {*name.split("/")}:
        raise Failure(f"an archived set of file changes contains the invalid path {name!a}")
    return top / name


@contextmanager
def writable(directory: Path) -> Iterator[None]:
    mode = directory.stat().st_mode
    directory.chmod(mode | stat.S_IRWXU)
    yield
    directory.chmod(mode)


def remove_path(path: Path) -> None:
    if not is_plain_directory(path.parent):
        return
    with writable(path.parent):
        if is_plain_directory(path):
            remove_tree(path)
        else:
            path.unlink(missing_ok=True)


def make_directory(path: Path) -> None:
    if is_plain_directory(path):
        return
    make_directory(path.parent)
    with writable(path.parent):
        path.unlink(missing_ok=True)
        path.mkdir()
    with suppress(OSError):
        os.chown(path, path.parent.stat().st_uid, path.parent.stat().st_gid)


def extract_member(tar: tarfile.TarFile, member: tarfile.TarInfo, path: Path) -> None:
    make_directory(path if member.isdir() else path.parent)
    if not member.isdir():
        remove_path(path)
        with writable(path.parent):
            if member.issym():
                path.symlink_to(member.linkname)
            else:
                path.write_bytes(member_content(tar, member))

    with suppress(OSError):  # Only root has all accounts.
        os.lchown(path, member.uid, member.gid)
    if not member.issym():
        path.chmod(member.mode)
    modified_ns = int(Decimal(member.pax_headers["mtime"]) * 10**9)
    os.utime(path, ns=(modified_ns, modified_ns), follow_symlinks=False)


class RestoredTree:
    def __init__(self, top: Path, part: Settings) -> None:
        self.top = top
        self.part = part
        self.root = Path(f"{top}{part['root']}")
        self.copies = Path(f"{top}{part['copies']}")
        self.missing: dict[str, str] = {}  # by path: what is wrong with it

    def copied_files(self) -> list[str]:
        return [str(path.relative_to(self.copies)) for path in self.copies.rglob("*") if path.is_file()]

    def database_of(self, name: str) -> str:
        database = re.sub(r"-(wal|journal)$", "", name)
        return database if (self.copies / database).is_file() or database in self.missing else name

    def note_missing(self, names: Iterable[str], reason: str) -> None:
        """Later blocks are not applied to such a database, which so stays consistent."""
        for name in names:
            self.missing.setdefault(self.database_of(name.rstrip("/")), reason)

    def note_lost(self, paths: Iterable[str], reason: str = "is lost") -> None:
        """paths: as in the snapshot."""
        for path in sorted(paths):
            self.note_missing([path.removeprefix(self.part["root"] + "/").removeprefix(self.part["copies"] + "/")],
                              reason)

    def note_flaws(self, snapshot: Settings) -> None:
        """restic also reports errors for some files that it has saved."""
        self.note_missing(snapshot.get("uncopied", []), "was sent without a consistent copy, and may be damaged")

        unread = snapshot.get("unread", {"paths": [], "count": 0})
        absent = [path for path in unread["paths"] if not os.path.lexists(f"{self.top}{path}")]
        self.note_lost(absent, "could not be read on the node")
        if absent and (more := unread["count"] - len(unread["paths"])):
            self.note_missing([f"{more} more files or directories"], "could not be read on the node")

    def apply_files(self, tar: tarfile.TarFile, since: float = -inf, until: float = inf) -> None:
        """Only the files that changed between these times, and their new directories.

        An older file is in the set because its directory was renamed, which may have happened later.
        """
        members = dict(members_below(tar, "files/"))
        wanted = {name for name, member in members.items() if since <= float(member.pax_headers["ctime"]) <= until}
        wanted |= {str(parent) for name in wanted for parent in Path(name).parents}
        for name in sorted(wanted & members.keys()):
            extract_member(tar, members[name], path_below(self.root, name))
            if not members[name].isdir():
                self.missing.pop(name, None)

    def apply_removals(self, tar: tarfile.TarFile) -> None:
        for name in os.fsdecode(member_content(tar, tar.getmember("removed"))).split("\0")[:-1]:
            remove_path(path_below(self.root, name))
            self.missing.pop(name, None)

    def can_patch(self, name: str) -> bool:
        path = path_below(self.copies, name)
        if not path.is_file() or path != path.resolve():
            self.note_missing([name], "is lost")
        return self.database_of(name) not in self.missing

    def apply_blocks(self, tar: tarfile.TarFile) -> None:
        for name, size in list(members_below(tar, "sizes/")):
            if not self.can_patch(name):
                continue
            with open(self.copies / name, "r+b") as file:
                for offset, block in members_below(tar, f"blocks/{name}/"):
                    file.seek(int(offset))
                    file.write(member_content(tar, block))
                file.truncate(int(member_content(tar, size)))

    def move_here(self, single_files: Iterable[str]) -> None:
        """single_files: the databases whose program takes them without their logs."""
        for name in {*single_files} & {*self.copied_files()}:
            with closing(sqlite3.connect(self.copies / name)) as database:
                database.execute("PRAGMA wal_checkpoint")

        for name in self.copied_files():
            target = self.root / name
            if (self.copies / name).stat().st_size:
                make_directory(target.parent)
                with writable(target.parent):
                    os.rename(self.copies / name, target)

        script = 'find "$0" "(" -type b -o -type c ")" -delete; cp -alT "$0" .'
        subprocess.run(["sh", "-ec", script, self.root], check=True)
