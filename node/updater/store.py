"""The manifests and objects that have arrived, and the trees that are made of them."""
import hashlib
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
import time
from contextlib import contextmanager, suppress
from typing import IO, Any, Iterator

from .node import BLOCK, TREES, remove, require

store_lock = threading.Lock()
announced: dict[str, int] = {}  # the sizes of the objects that may be sent
pending: dict[str, float] = {}  # the bundles that wait for their settings, and until when; 0: given up
transfers: set[object] = set()  # the bodies with objects that are being read; no wait ends meanwhile
PENDING_S = 3600


def checked(digest: str) -> str:
    require(re.fullmatch("[0-9a-f]{64}", digest), "not a SHA-256 digest", 400)
    return digest


def entries(digest: str) -> Iterator[list[Any]]:
    """The entries of a manifest. Each lies in a directory that an earlier one has made, and so never behind a link."""
    with open("manifests/" + digest, "rb") as file:
        require(json.loads(file.readline(BLOCK)) == {"bundle": 1}, "unknown format of a manifest")
        directories, last = {""}, ""
        for number, line in enumerate(iter(lambda: file.readline(BLOCK), b"")):
            kind, path, *rest = entry = json.loads(line)
            parent, _, name = path.rpartition("/")
            is_file = kind in ("file", "program")
            is_placed = parent in directories and name not in ("", ".", "..") and path[0] != "/"
            require(number < 200000 and last != "." and path > last and len(path.encode()) <= 4096
                    and (is_placed or path == "." and is_file and not number)
                    and (is_file and rest[0] >= 0 and checked(rest[1]) or kind in ("directory", "link")),
                    f"bad entry in a manifest: {path!r:.200}")
            if kind == "directory":
                directories.add(path)
            last = path
            yield entry


def contents(digest: str) -> Iterator[list[Any]]:
    """The size and digest of each file of a bundle."""
    return (entry[2:] for entry in entries(digest) if entry[0] in ("file", "program"))


def copy(source: IO[bytes], size: int, target: Any = None) -> str:
    """Copies at most `size` bytes, and returns their digest."""
    digest = hashlib.sha256()
    while block := source.read(min(size, BLOCK)):
        digest.update(block)
        size -= len(block)
        if target:
            target.write(block)
    return digest.hexdigest()


def mark(digest: str) -> int:
    """The nanoseconds of an object's time. A program that writes to the object through a tree changes them."""
    return int(digest[:7], 16)


def has_object(size: int, digest: str) -> bool:
    with suppress(FileNotFoundError):
        info = os.stat("objects/" + digest)
        if info.st_size == size and info.st_mtime_ns % 10**9 == mark(digest):
            return True
        with open("objects/" + digest, "rb") as file:
            return info.st_size == size and copy(file, size) == digest
    return False


def is_whole(digest: str) -> bool:
    return os.path.exists("manifests/" + digest) and all(has_object(*content) for content in contents(digest))


def receive(body: IO[bytes], size: int, directory: str, digest: str) -> None:
    """The file gets its name only when it is whole and right."""
    descriptor, path = tempfile.mkstemp(dir="incoming")
    try:
        with open(descriptor, "wb") as file:
            require(copy(body, size, file) == digest, f"{digest} arrived with another digest, or in part")
        os.utime(path, ns=(int(time.time()) * 10**9 + mark(digest),) * 2)
        os.rename(path, directory + digest)
    except Exception:
        os.unlink(path)
        raise


def announce(digest: str) -> tuple[list[str], int, int]:
    """The objects that a bundle lacks, their bytes, and the room that the bundle needs."""
    missing, room, total = {}, 1 << 24, 0
    for size, name in contents(digest):
        total += size
        room += 4096 + (size if size < BLOCK else 0)
        if name not in missing and not has_object(size, name):
            missing[name] = size
    require(total <= 1 << 36, "a bundle may hold 64 GiB")
    if len(announced) > 200000:
        announced.clear()
    announced.update(missing)
    total = sum(missing.values())
    return list(missing), total, room + total


def receive_objects(body: IO[bytes]) -> None:
    """However long it takes, its time does not count against the bundles that wait."""
    began = time.monotonic()
    transfers.add(body)
    try:
        while line := body.readline(100):
            digest, size = line.decode().split()
            require(announced.get(digest) == int(size), f"no manifest has announced {digest}", 409)
            receive(body, int(size), "objects/", digest)
    finally:
        for digest, until in list(pending.items()):
            pending[digest] = until + time.monotonic() - began
        transfers.remove(body)


def place(source: str, target: str, mode: int, may_share: bool) -> None:
    """Makes a file of a tree. One that another tree has with another mode or owner is copied."""
    info = os.stat(source)
    is_unused = info.st_nlink == 1
    if (may_share or info.st_size >= BLOCK) and info.st_uid == os.getuid() and (
            is_unused or info.st_mode & 0o7777 == mode):
        with suppress(OSError):  # The number of links is limited.
            os.chmod(source, mode)
            return os.link(source, target)
    shutil.copyfile(source, target)
    os.chmod(target, mode)


@contextmanager
def build_tree(digest: str, name: str, may_share: bool) -> Iterator[str]:
    """Small files are linked only if `may_share` says that no program can write to them.

    It gets its name after the caller has added to it. If it is there already, what commands have added stays: they may
    not run again.
    """
    os.mkdir("tree")
    for kind, path, *rest in entries(digest):
        target = os.path.normpath("tree/" + path)
        if path == ".":
            os.rmdir(target)
        if kind == "directory":
            os.mkdir(target)
        elif kind == "link":
            os.symlink(rest[0], target)
        else:
            place("objects/" + rest[1], target, 0o755 if kind == "program" else 0o644, may_share)
    yield os.path.abspath("tree")
    if os.path.isdir(TREES + name):
        subprocess.call(["cp", "-aln", TREES + name + "/.", "tree"])
    remove(TREES + name)
    os.renames("tree", TREES + name)


def sweep(bundles: set[str]) -> None:
    """Removes all but these bundles and the pending ones. The caller holds store_lock."""
    for digest, until in list(pending.items()):
        if not until or until < time.monotonic() and not transfers:
            del pending[digest]
    if not pending:
        announced.clear()
    kept: set[int] = set()  # Numbers take less room than digests, and a collision only keeps an object.
    for digest in os.listdir("manifests"):
        if digest in bundles or digest in pending:
            with suppress(Exception):  # The manifest is about to be refused.
                kept.update(hash(name) for _, name in contents(digest))
        else:
            os.unlink("manifests/" + digest)
    for digest in set(os.listdir(TREES)) - bundles - set(pending):
        remove(TREES + digest)
    for entry in os.scandir("objects"):
        if hash(entry.name) not in kept:
            os.unlink(entry)
