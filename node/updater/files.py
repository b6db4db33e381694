"""Writes the `files` of the settings, as root, into directories that services may control."""
from __future__ import annotations

import io
import os
import shutil
import stat
import subprocess
from contextlib import ExitStack, suppress
from typing import IO

from .base import Refusal, require, sync_directory
from .layout import Layout
from .node import Node
from .programs import PlannedFile
from .state import WrittenFile
from .store import copy


def own_directory_of(layout: Layout, path: str) -> str:
    """The one of %c/, %d/ and %l/ that has the path; or empty."""
    return next(filter(path.startswith, (layout.configuration + "/", layout.data + "/", layout.log + "/")), "")


def reach(node: Node, path: str, stack: ExitStack) -> str:
    """Makes the file's directory, and returns a path of the file that nobody can redirect until `stack` ends.

    A link is followed only in a directory that no service can change.
    """
    place = base = own_directory_of(node.layout, path) or "/"
    flags = 0
    for name in path[len(base):].split("/"):
        with suppress(FileExistsError):
            os.mkdir(place)
        parent = os.open(place, os.O_PATH | os.O_DIRECTORY | flags)
        stack.callback(os.close, parent)
        if node.accounts.owners and base == node.layout.data + "/":
            node.accounts.give(parent)
        info = os.fstat(parent)
        flags = os.O_NOFOLLOW if node.accounts.of_service and (info.st_uid or info.st_mode & 0o22) else 0
        place = f"/proc/self/fd/{parent}/{name}"
    return place


def has_content(place: str, digest: str) -> bool:
    with suppress(OSError), open(os.open(place, os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        return copy(file, os.fstat(file.fileno()).st_size) == digest
    return False


def is_intact(node: Node, place: str, file: PlannedFile) -> bool:
    """At a node's start its provider may have given a file of root's to the services."""
    return has_content(place, file.digest) and (
        not file.service or os.lstat(place).st_uid == node.accounts.uid_of(file.service))


def set_access(node: Node, descriptor: int, path: str, mode: int, service: str) -> None:
    owners = node.accounts.owners
    if service:
        os.chown(descriptor, node.accounts.uid_of(service), -1)
    elif owners and path.startswith(node.layout.configuration + "/") and not mode & 4:
        os.chown(descriptor, owners[0], node.accounts.group)
        mode |= 0o40 if owners[1:] else 0
    os.chmod(descriptor, mode)
    if owners and not service and path.startswith(node.layout.data + "/"):
        node.accounts.give(descriptor)


def write_file(node: Node, path: str, place: str, content: IO[bytes], mode: int, service: str = "") -> None:
    new = os.path.dirname(place) + "/.memories-new"
    with suppress(FileNotFoundError):
        os.unlink(new)
    try:
        with open(os.open(new, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb") as file:
            shutil.copyfileobj(content, file)
            set_access(node, file.fileno(), path, mode, service)
            file.flush()
            os.fsync(file.fileno())
        os.rename(new, place)
    except OSError:
        os.unlink(new)
        raise


def write_among_data(node: Node, name: str, content: IO[bytes]) -> None:
    """For the updater's own files, which backups are to have."""
    path = f"{node.layout.data}/{name}"
    write_file(node, path, path, content, 0o600)
    sync_directory(node.layout.data)


def open_among_data(layout: Layout, name: str) -> IO[bytes]:
    file = open(f"{layout.data}/{name}", "rb",
                opener=lambda path, flags: os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK))
    if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
        file.close()
        raise OSError(f"{name} is not a file")
    return file


def borrow(layout: Layout, path: str) -> None:
    """On somebody else's machine, node/scripts/guest.sh saves what is there, and restores it when the node leaves."""
    guest = f"/usr/local/lib/{layout.stem}/guest"
    if os.path.exists(guest):
        require("\n" not in path, f"{path!r} has a line break")
        result = subprocess.run([guest, "borrow_for_shipment", path], stderr=subprocess.PIPE)
        require(not result.returncode, result.stderr.decode(errors="replace").strip())


def needs_rewrite(layout: Layout, path: str, file: PlannedFile, before: WrittenFile | None) -> bool:
    """For a file that has changed, or whose node has other owners.

    What all may read in %c stays root's, so new owners are no reason: a program must not lose its file while it runs.
    """
    stays_roots = path.startswith(layout.configuration + "/") and file.mode & 4 and not file.service
    return not (stays_roots and before and (before.digest, before.mode) == (file.digest, file.mode)
                and isinstance(before.owner, list))


def content_of(file: PlannedFile) -> IO[bytes]:
    return open("objects/" + file.digest, "rb") if file.text is None else io.BytesIO(file.text.encode())


def put_file(node: Node, path: str, file: PlannedFile, before: WrittenFile | None, has_changed: bool) -> None:
    if not own_directory_of(node.layout, path):
        require(not node.layout.is_local, f"{path} is outside of %c, %d and %l (the node's configuration, data and "
                                          "log directories)")
        if has_changed:
            borrow(node.layout, path)
    with ExitStack() as stack:
        place = reach(node, path, stack)
        if has_changed and needs_rewrite(node.layout, path, file, before) or not is_intact(node, place, file):
            with content_of(file) as content:
                write_file(node, path, place, content, file.mode, file.service)


def drop_file(node: Node, path: str, before: WrittenFile) -> None:
    """Only from the node's own directories, and unless a program has changed it."""
    with ExitStack() as stack:
        if (own_directory_of(node.layout, path) and os.path.isfile(path)
                and has_content(place := reach(node, path, stack), before.digest)):
            os.unlink(place)


def put_files(node: Node, files: dict[str, PlannedFile], is_start: bool = False) -> None:
    """Writes the files that have changed or get other owners, and at a start also those that a program has changed."""
    accounts, written = node.accounts, node.state.written
    wanted = {path: WrittenFile(file.digest, file.mode,
                                accounts.uid_of(file.service) if file.service else accounts.owners)
              for path, file in files.items()}
    known = {**written, **wanted}
    changed = [path for path in known if written.get(path) != wanted.get(path)]
    with node.changing() as state:  # If the work is cut off, the next call looks at these again.
        state.written = {**written, **{path: WrittenFile(known[path].digest, None) for path in changed}}
    for path in known if is_start else changed:
        try:
            if path in files:
                put_file(node, path, files[path], written.get(path), path in changed)
            else:
                drop_file(node, path, written[path])
        except OSError as error:
            raise Refusal(422, f"can't write {path}: {error.strerror}")
    with node.changing() as state:
        state.written = wanted
