"""`fill.py file|directory PLACE SOURCE…`: adds to a kept path what it lacks; kept.py runs it as the application.

No later run replaces a file. So each is copied under a draft's name, and gets its own once it is on the disk.
"""
from __future__ import annotations

import hashlib
import os
import re
import shutil
import stat
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from typing import Iterator

DRAFT = ".memories-draft-"
NEVER_COPIED = re.compile(r".*\.~.*~|.*-shm", re.DOTALL)  # numbered backups, and SQLite's shared memory


def draft_of(target: Path) -> Path:
    return target.with_name(DRAFT + hashlib.sha256(os.fsencode(target.name)).hexdigest()[:16])


def enter_directory(path: Path, target: Path) -> list[tuple[Path, Path]]:
    with suppress(FileExistsError):
        target.mkdir(stat.S_IMODE(path.stat().st_mode) | 0o700)
    return [(each, target / each.name) for each in path.iterdir()] if target.is_dir() else []


def find_missing(source: Path, place: Path) -> Iterator[tuple[Path, Path]]:
    """Yields files and links with their targets, and creates their directories.

    SQLite's -wal goes only with its own database, so a directory that is in use gets none.
    """
    is_in_use = place.is_dir() and any(not name.startswith(DRAFT) for name in os.listdir(place))
    waiting = [(source, place)]
    if os.path.isfile(f"{source}-wal"):
        waiting.append((Path(f"{source}-wal"), Path(f"{place}-wal")))

    while waiting:
        path, target = waiting.pop()
        if NEVER_COPIED.fullmatch(path.name) or is_in_use and path.name.endswith("-wal"):
            continue

        if os.path.islink(path) or os.path.isfile(path) and os.access(path, os.R_OK):
            if not os.path.lexists(target):
                yield path, target
        elif os.path.isdir(path) and os.access(path, os.R_OK | os.X_OK):
            with suppress(FileNotFoundError):  # The running version has deleted it meanwhile.
                waiting += enter_directory(path, target)


def copy(path: Path, draft: Path) -> None:
    """With its time, and its mode within the umask."""
    draft.unlink(missing_ok=True)
    if path.is_symlink():
        draft.symlink_to(os.readlink(path))
        return

    with path.open("rb") as source:
        info = os.fstat(source.fileno())
        with open(os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, info.st_mode & 0o777), "wb") as file:
            shutil.copyfileobj(source, file)
    os.utime(draft, ns=(info.st_atime_ns, info.st_mtime_ns))


def publish(draft: Path, target: Path) -> None:
    """A link never replaces what the running version has just written, but some file systems have no links."""
    try:
        os.link(draft, target, follow_symlinks=False)
    except OSError:
        if not os.path.lexists(target):
            draft.rename(target)


def add_missing(source: Path, place: Path) -> None:
    targets: list[Path] = []
    try:
        for path, target in find_missing(source, place):
            targets.append(target)
            try:
                copy(path, draft_of(target))
            except FileNotFoundError:  # The running version has deleted it meanwhile.
                targets.pop()
        if targets:
            subprocess.run(["sync", "-f", place if place.is_dir() else place.parent], check=True)

        for target in sorted(targets, reverse=True):  # A -wal comes before its database.
            publish(draft_of(target), target)
    finally:
        for target in targets:
            draft_of(target).unlink(missing_ok=True)


def main(kind: str, place: Path, sources: list[str]) -> None:
    (place.parent if kind == "file" else place).mkdir(parents=True, exist_ok=True)
    for source in sources:
        if os.path.exists(source) and not os.path.islink(source) and not place.is_file():
            add_missing(Path(source), place)


if __name__ == "__main__":
    try:
        main(sys.argv[1], Path(sys.argv[2]), sys.argv[3:])
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
