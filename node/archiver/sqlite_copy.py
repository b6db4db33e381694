"""Consistent copies of SQLite databases, whose files can't be read one by one while they change."""
import os
import shutil
import sqlite3
from contextlib import suppress
from pathlib import Path

SQLITE_LOGS = "-wal", "-journal"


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
