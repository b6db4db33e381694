"""Writes change sets: tar archives of what has changed since the previous transfer. See docs/internals/formats.md.

A run of restic makes about twenty requests, and stores each changed directory's whole listing. A change set is one
request, and is as large as the change. Whatever is large or unusual is left to restic.
"""
import io
import json
import os
import stat
import tarfile
import time
from contextlib import suppress
from pathlib import Path

from postgresql.server import MIB, Settings
from .scan import UNKNOWN_VERSION, Versions
from .sqlite_copy import BLOCK_BYTES, Mirror, open_plain

CHANGE_BYTES_MAX = 16 * MIB
REWRITTEN_BYTES_MAX = MIB  # of files that the archive has already; restic would send only their changed parts


class NeedsSnapshot(Exception):
    pass


def change_name(snapshot: Settings, number: int) -> str:
    return f"changes/{snapshot['id']}/{number:04}"


def change_names(snapshot: Settings) -> list[str]:
    return [change_name(snapshot, number) for number in range(snapshot["changes"])]


def has_attributes(path: str) -> bool:
    with suppress(OSError):
        return bool({*os.listxattr(path, follow_symlinks=False)} - {"security.selinux"})
    return False


class ChangeSet:
    def __init__(self) -> None:
        self.buffer = io.BytesIO()
        self.tar = tarfile.open(fileobj=self.buffer, mode="w", format=tarfile.PAX_FORMAT)
        self.paths: list[str] = []  # all that is changed or removed
        self.rewritten_bytes = 0

    def require_room(self, size: int) -> None:
        if self.buffer.tell() + size > CHANGE_BYTES_MAX or self.rewritten_bytes > REWRITTEN_BYTES_MAX:
            raise NeedsSnapshot

    def add(self, member: tarfile.TarInfo, data: bytes) -> None:
        self.require_room(len(data))
        member.size = len(data)
        self.tar.addfile(member, io.BytesIO(data))

    def add_path(self, path: str, is_new: bool) -> None:
        member = tarfile.TarInfo("files/" + path)
        info = os.lstat(path.rstrip("/"))
        data = b""
        if stat.S_ISDIR(info.st_mode) != path.endswith("/") or has_attributes(path):
            raise NeedsSnapshot

        if stat.S_ISDIR(info.st_mode):
            member.type = tarfile.DIRTYPE
        elif stat.S_ISLNK(info.st_mode):
            member.type = tarfile.SYMTYPE
            member.linkname = os.readlink(path)
        elif stat.S_ISREG(info.st_mode) and info.st_nlink == 1:
            self.rewritten_bytes += 0 if is_new else info.st_size
            self.require_room(info.st_size)
            with open_plain(path) as file:
                data = file.read(CHANGE_BYTES_MAX) or b""
                info = os.fstat(file.fileno())
        else:
            raise NeedsSnapshot

        member.mode = stat.S_IMODE(info.st_mode)
        member.uid = info.st_uid
        member.gid = info.st_gid
        member.pax_headers = {"mtime": "%d.%09d" % divmod(info.st_mtime_ns, 10**9), "ctime": f"{info.st_ctime:.6f}"}
        self.add(member, data)

    def add_files(self, changed: list[str], removed: list[str], previous: Versions, present: Versions) -> None:
        """Marks a file that has vanished since the scan in `present`, so that the next transfer deals with it."""
        self.paths += changed + removed
        self.add(tarfile.TarInfo("removed"), b"".join(os.fsencode(path.rstrip("/")) + b"\0" for path in removed))
        for path in sorted(changed):
            try:
                self.add_path(path, path not in previous)
                if path.endswith("/") and present[path] == UNKNOWN_VERSION:  # The scan could not list it.
                    raise NeedsSnapshot
            except FileNotFoundError:
                present[path] = UNKNOWN_VERSION
            except OSError:
                raise NeedsSnapshot

    def add_blocks(self, mirror: Mirror, name: Path) -> None:
        self.paths.append(str(name))
        self.require_room(len(mirror.unsent) * BLOCK_BYTES)
        with open(mirror.target, "rb") as file:
            for offset in sorted(mirror.unsent):
                self.add(tarfile.TarInfo(f"blocks/{name}/{offset}"), os.pread(file.fileno(), BLOCK_BYTES, offset))
        self.add(tarfile.TarInfo(f"sizes/{name}"), b"%d" % mirror.target.stat().st_size)

    def finish(self, summary: Settings, previous: Settings) -> bytes:
        """Completes `summary`. That of the previous set tells a reader what is missing if that set is lost."""
        summary |= {"ended": time.time(), "paths": self.paths}
        self.add(tarfile.TarInfo("summary"), json.dumps(summary | {"previous": previous}).encode())
        self.tar.close()
        return self.buffer.getvalue()
