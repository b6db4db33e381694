"""The system calls for namespaces, mounts and owners that Python lacks."""
from __future__ import annotations

import ctypes
import os
import threading
from contextlib import contextmanager
from typing import Any, Callable, Iterator

from .base import T

CLONE_NEWNS, CLONE_NEWUSER, CLONE_NEWNET = 0x20000, 0x10000000, 0x40000000
MS_RDONLY, MS_NOSUID, MS_NODEV, MS_NOEXEC, MS_REMOUNT = 1, 2, 4, 8, 0x20
MS_BIND, MS_REC, MS_SLAVE = 0x1000, 0x4000, 0x80000
MNT_DETACH = 2
AT_EMPTY_PATH = 0x1000
PR_SET_CHILD_SUBREAPER = 36

libc = ctypes.CDLL(None, use_errno=True)


def call(name: str, *arguments: Any) -> None:
    if getattr(libc, name)(*(ctypes.c_ulong(each) if isinstance(each, int) else each for each in arguments)):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), name)


def mount(source: str, target: str, kind: str, flags: int, options: str = "") -> None:
    try:
        call("mount", os.fsencode(source), os.fsencode(target), kind.encode(), flags, options.encode())
    except OSError as error:
        raise OSError(error.errno, f"can't mount {target}: {error.strerror}")


def bind(source: str, target: str) -> None:
    mount(source, target, "", MS_BIND | MS_REC)


def set_read_only(path: str, is_read_only: bool) -> None:
    """A user namespace may not drop the other flags. Those of statvfs have the same values."""
    kept = os.statvfs(path).f_flag & (MS_NOSUID | MS_NODEV | MS_NOEXEC)
    mount("none", path, "", MS_REMOUNT | MS_BIND | kept | MS_RDONLY * is_read_only)


def set_owner(descriptor: int, uid: int, gid: int) -> None:
    """Unlike os.fchown, it takes a descriptor of O_PATH."""
    call("fchownat", descriptor, b"", uid, gid, AT_EMPTY_PATH)


@contextmanager
def as_account(uid: int, gid: int, groups: list[int]) -> Iterator[None]:
    own_gid, own_groups = os.getegid(), os.getgroups()
    os.setgroups(groups)
    os.setegid(gid)
    os.seteuid(uid)
    try:
        yield
    finally:
        os.seteuid(0)
        os.setegid(own_gid)
        os.setgroups(own_groups)


@contextmanager
def within_root(path: str) -> Iterator[None]:
    """Paths are resolved within `path`, so no link of an image leads out of it, as long as it has no /proc.

    Nothing may be imported meanwhile.
    """
    root, here = os.open("/", os.O_PATH), os.open(".", os.O_PATH)
    os.chroot(path)
    os.chdir("/")
    try:
        yield
    finally:
        os.fchdir(root)
        os.chroot(".")
        os.fchdir(here)
        os.close(root)
        os.close(here)


def in_network(namespace: int, function: Callable[[], T]) -> T:
    """Calls the function in a thread of that network, which its threads and children inherit."""
    results: list[T] = []
    errors: list[Exception] = []

    def work() -> None:
        try:
            call("setns", namespace, CLONE_NEWNET)
            results.append(function())
        except Exception as error:
            errors.append(error)

    thread = threading.Thread(target=work)
    thread.start()
    thread.join()
    if errors:
        raise errors[0]
    return results[0]
