"""The manifests and objects that have arrived, and the trees that are made of them."""
from __future__ import annotations

import hashlib
import os
import shutil
import subprocess
import tempfile
import threading
import time
from contextlib import contextmanager, suppress
from typing import IO, Iterator

from .base import BLOCK, flush_file_systems, remove, require
from .layout import Layout
from .manifest import ENTRIES_MAX, Entry, entries, files_in

PENDING_S = 3600


def copy(source: IO[bytes], size: int, target: IO[bytes] | None = None) -> str:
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


def has_object(entry: Entry) -> bool:
    with suppress(FileNotFoundError):
        info = os.stat("objects/" + entry.digest)
        if info.st_size == entry.size and info.st_mtime_ns % 10**9 == mark(entry.digest):
            return True
        with open("objects/" + entry.digest, "rb") as file:
            return info.st_size == entry.size and copy(file, entry.size) == entry.digest
    return False


def is_whole(bundle: str) -> bool:
    return os.path.exists("manifests/" + bundle) and all(map(has_object, files_in(bundle)))


def receive(body: IO[bytes], size: int, directory: str, digest: str) -> None:
    """The file gets its name only when it is whole and right."""
    descriptor, path = tempfile.mkstemp(dir="incoming")
    try:
        with open(descriptor, "wb") as file:
            require(copy(body, size, file) == digest, f"the file {digest} arrived incomplete or with a different "
                                                      "digest")
        os.utime(path, ns=(int(time.time()) * 10**9 + mark(digest),) * 2)
        os.rename(path, directory + digest)
    except Exception:
        os.unlink(path)
        raise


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
def build_tree(bundle: str, path: str, may_share: bool) -> Iterator[str]:
    """Unpacks a bundle, lets the caller add to it, and moves it to `path` once it and its objects are on the disk.

    Small files are linked only if `may_share` says that no program can write to them. If the tree is there already,
    what commands have added to it stays: they may not run again.
    """
    os.mkdir("tree")
    for entry in entries(bundle):
        target = os.path.normpath("tree/" + entry.path)
        if entry.path == ".":
            os.rmdir(target)
        if entry.kind == "directory":
            os.mkdir(target)
        elif entry.kind == "link":
            os.symlink(entry.target, target)
        else:
            place("objects/" + entry.digest, target, entry.mode, may_share)
    yield os.path.abspath("tree")
    if os.path.isdir(path):
        subprocess.call(["cp", "-aln", path + "/.", "tree"])
    flush_file_systems(["."])
    remove(path)
    os.renames("tree", path)


class Store:
    """Follows the transfers, so that nothing is swept away that settings are about to use."""

    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.lock = threading.Lock()  # held while objects are counted or swept
        self.announced: dict[str, int] = {}  # the sizes of the objects that may be sent
        self.pending: dict[str, float] = {}  # the bundles that wait for their settings, and until when; 0: given up
        self.transfers: set[object] = set()  # the bodies with objects that are being read; no wait ends meanwhile

    def receive_manifest(self, bundle: str, body: IO[bytes]) -> tuple[dict[str, int], int]:
        """Returns the sizes of the objects that the bundle lacks, and the disk space that it needs."""
        self.pending[bundle] = time.monotonic() + PENDING_S
        receive(body, 1 << 25, "manifests/", bundle)
        missing, space, total = {}, 1 << 24, 0
        with self.lock:
            for entry in files_in(bundle):
                total += entry.size
                space += 4096 + (entry.size if entry.size < BLOCK else 0)
                if entry.digest not in missing and not has_object(entry):
                    missing[entry.digest] = entry.size
            require(total <= 1 << 36, "the uploaded files exceed the limit of 64 GiB")
            if len(self.announced) > ENTRIES_MAX:
                self.announced.clear()
            self.announced.update(missing)
        return missing, space + sum(missing.values())

    def give_up_before(self, newest: str) -> None:
        """Lets the next sweep remove the bundles that were announced more than a minute before this one."""
        stale_before = self.pending.get(newest, 0) - 60
        self.pending.update({bundle: 0 for bundle, until in list(self.pending.items()) if until < stale_before})

    def receive_objects(self, body: IO[bytes]) -> None:
        """However long the transfer takes, its time does not count against the bundles that wait."""
        began = time.monotonic()
        self.transfers.add(body)
        try:
            while line := body.readline(100):
                digest, size = line.decode().split()
                require(self.announced.get(digest) == int(size), f"the file {digest} is not listed in any "
                                                                 "manifest", 409)
                receive(body, int(size), "objects/", digest)
        finally:
            for bundle, until in list(self.pending.items()):
                self.pending[bundle] = until + time.monotonic() - began
            self.transfers.remove(body)

    def sweep(self, used: set[str]) -> None:
        """Removes all but these bundles and trees, and the pending ones. The caller holds the lock."""
        for bundle, until in list(self.pending.items()):
            if not until or until < time.monotonic() and not self.transfers:
                del self.pending[bundle]
        if not self.pending:
            self.announced.clear()
        kept: set[int] = set()  # Numbers take less room than digests, and a collision only keeps an object.
        for bundle in os.listdir("manifests"):
            if bundle in used or bundle in self.pending:
                with suppress(Exception):  # The manifest is about to be refused.
                    kept.update(hash(entry.digest) for entry in files_in(bundle))
            else:
                os.unlink("manifests/" + bundle)
        for name in set(os.listdir(self.layout.trees)) - used - set(self.pending):
            remove(self.layout.trees + name)
        for file in os.scandir("objects"):
            if hash(file.name) not in kept:
                os.unlink(file)
