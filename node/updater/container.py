"""`updater.py enter ENTRY COMMAND…`: becomes a command within the files of an image, under a service's account.

`podman run` would leave the program to a monitor of its own. This way it stays the process that its supervisor has
started, with the account, limits, signals and output of any other program. It starts as root, to mount.
"""
from __future__ import annotations

import ctypes
import json
import os
import re
import shutil
import signal
import stat
import subprocess
import sys
import warnings  # noqa: F401 (execvpe imports it, and no module may be looked for within the image)
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NoReturn

from .base import parse

IMAGE = ".image"  # the output of image.sh
OWN_COMMAND = "CMD"
KEPT = ".kept"  # below the data directory
VARIABLES = "MEMORIES_VARIABLES"  # as JSON, so that root's Python gets none of them
TEMPORARY = "/tmp", "/run", "/var/run", "/var/tmp"  # as a VOLUME, these mean only that they are written to
COPY_OUTPUT = "trap '' HUP INT QUIT TERM USR1 USR2; exec 3<&0; cat <&3 &"  # It ends after the program's last words.
CLONE_NEWNS, CLONE_NEWUSER = 0x20000, 0x10000000
MS_NOSUID, MS_NODEV, MS_BIND, MS_REC, MS_SLAVE = 2, 4, 0x1000, 0x4000, 0x80000
PR_SET_PDEATHSIG, PR_GET_PDEATHSIG, PR_SET_KEEPCAPS, PR_SET_NO_NEW_PRIVS, PR_CAP_AMBIENT = 1, 2, 8, 38, 47
PR_CAP_AMBIENT_RAISE, CAP_NET_BIND_SERVICE, CAPABILITY_VERSION_3 = 2, 10, 0x20080522

libc = ctypes.CDLL(None, use_errno=True)


@dataclass(frozen=True)
class Entry:
    image: str
    data: str
    log: str
    shared: list[str]  # the node's directories that the program sees, at the same paths
    keep: list[str]
    uid: int
    gid: int
    groups: list[int]


def is_kept_file(typed: str) -> bool:
    return bool(re.search(r"[^/]\.\w+$", typed))


def call(name: str, *arguments: Any) -> None:
    if getattr(libc, name)(*(ctypes.c_ulong(each) if isinstance(each, int) else each for each in arguments)):
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), name)


def mount(source: str, target: str, kind: str, flags: int, options: str = "") -> None:
    call("mount", os.fsencode(source), os.fsencode(target), kind.encode(), flags, options.encode())


def give_output(entry: Entry) -> None:
    """Programs in images open /dev/stdout by its name, so it has to be a pipe of theirs, and not root's log."""
    if os.readlink("/proc/self/fd/1").startswith(entry.log + "/"):
        source, sink = os.pipe()
        subprocess.call(["/bin/sh", "-c", COPY_OUTPUT], stdin=source, env={"PATH": os.defpath})
        for output in 1, 2:
            os.dup2(sink, output)
    for output in 1, 2:
        if stat.S_ISFIFO(os.fstat(output).st_mode) and not os.getuid():
            os.fchown(output, entry.uid, -1)


def change_root(entry: Entry) -> None:
    """What the program writes lies in memory. Paths are resolved only within the new root: the image's links can't lead
    out of it."""
    uid, gid = os.getuid(), os.getgid()
    call("unshare", CLONE_NEWNS | (CLONE_NEWUSER if uid else 0))
    for name, text in {"setgroups": "deny", "uid_map": f"{uid} {uid} 1", "gid_map": f"{gid} {gid} 1"}.items():
        if uid:
            Path("/proc/self", name).write_text(text)
    mount("none", "/", "", MS_REC | MS_SLAVE)
    copies = {path: Path(path).read_bytes() for path in ("/etc/resolv.conf", "/etc/hosts") if os.path.exists(path)}
    lower = os.open(entry.image + "/root", os.O_PATH | os.O_NOFOLLOW)
    shared = {path: os.open(path, os.O_PATH | os.O_NOFOLLOW * (path not in (entry.data, entry.log)))
              for path in ("/proc", "/sys", "/dev", *entry.shared) if os.path.isdir(path)}
    mount("memories", entry.image, "tmpfs", 0, "mode=700")
    os.chdir(entry.image)
    for name in "upper", "work", "merged":
        os.mkdir(name)
    os.chown("upper", entry.uid, entry.gid)
    mount("memories", "merged", "overlay", MS_NOSUID | MS_NODEV,
          f"lowerdir=/proc/self/fd/{lower},upperdir=upper,workdir=work" + ",userxattr" * bool(uid))
    os.chroot("merged")
    os.chdir("/")
    for path in "/etc", "/tmp", *shared:
        os.makedirs(path, exist_ok=True)
    os.chown("/etc", entry.uid, entry.gid)
    os.chmod("/tmp", 0o1777)
    for path, content in copies.items():
        Path(path).unlink(missing_ok=True)
        Path(path).write_bytes(content)
    for path, descriptor in shared.items():
        os.fchdir(descriptor)
        mount(".", path, "", MS_BIND | MS_REC)
    os.chdir("/")


def become_account(entry: Entry, has_low_port: bool) -> None:
    parent_signal, mask = ctypes.c_int(), 1 << CAP_NET_BIND_SERVICE if has_low_port and not os.getuid() else 0
    call("prctl", PR_GET_PDEATHSIG, ctypes.byref(parent_signal))
    if entry.uid != os.getuid():
        call("prctl", PR_SET_KEEPCAPS, 1, 0, 0, 0)
        os.setgroups(entry.groups)
        os.setgid(entry.gid)
        os.setuid(entry.uid)
    if entry.uid:
        call("capset", (ctypes.c_uint32 * 2)(CAPABILITY_VERSION_3), (ctypes.c_uint32 * 6)(mask, mask, mask))
    if entry.uid and mask:
        call("prctl", PR_CAP_AMBIENT, PR_CAP_AMBIENT_RAISE, CAP_NET_BIND_SERVICE, 0, 0)
    call("prctl", PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0)
    call("prctl", PR_SET_PDEATHSIG, parent_signal.value, 0, 0, 0)


def name_account(entry: Entry, user: str) -> str:
    """Gives the account the name and home of the image's USER. Returns that home."""
    passwd = Path("/etc/passwd")
    text = passwd.read_text(errors="replace") if passwd.is_file() else ""
    rows = [row for line in text.splitlines() if len(row := line.split(":")) == 7]
    own = next((row for row in rows if user in (row[0], row[2])), ["app", "", "", "", "", "/tmp", "/bin/sh"])
    passwd.write_text(f"{text.rstrip()}\n{own[0]}:x:{entry.uid}:{entry.gid}::{own[5]}:{own[6]}\n".lstrip())
    return own[5]


def link_kept(entry: Entry, typed: str) -> None:
    """As with a volume, a place begins with what the image has there. The path may lie within another kept one."""
    path, place = os.path.abspath(typed), Path(entry.data, KEPT, os.path.normpath(typed).lstrip("/"))
    real, kept = Path(path).resolve(), Path(entry.data, KEPT).resolve()
    mounts = [Path(each).resolve() for each in ("/proc", "/sys", "/dev", *entry.shared)]
    if path in TEMPORARY or real.is_relative_to(kept) and (os.path.islink(path) or not place.exists()
                                                           or real == place.resolve()):
        return
    if not real.is_relative_to(kept) and any(real.is_relative_to(each) or each.is_relative_to(real) for each in mounts):
        return print(f"memories: {path} is not kept, since the node's own directories are there", file=sys.stderr)
    place.parent.mkdir(parents=True, exist_ok=True)
    with suppress(FileExistsError):
        if os.path.isdir(path):
            shutil.copytree(path, place, symlinks=True, copy_function=shutil.copy)
        elif os.path.isfile(path) and not place.exists():
            shutil.copy(path, place)
        elif not is_kept_file(typed):
            place.mkdir()
    if real.is_relative_to(kept) and real.exists():
        os.rename(path, path + ".former")
    elif os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    Path(path).unlink(missing_ok=True)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    os.symlink(place, path)


def enter(text: str, *words: str) -> NoReturn:
    entry, command = parse(Entry, json.loads(text)), list(words)
    given = json.loads(os.environ[VARIABLES])
    given.update({name: os.environ[name] for name in ("PORT", "TERM") if name in os.environ})  # of master and runner
    try:
        with open(os.open(entry.image + "/config.json", os.O_NOFOLLOW), "rb") as file:
            config = json.loads(file.read(1 << 20))
        directory = entry.data if os.path.samefile(".", entry.data) else config.get("WorkingDir") or "/"
        if command == [OWN_COMMAND]:
            command = (config.get("Entrypoint") or []) + (config.get("Cmd") or [])
        if not command:
            sys.exit("memories: the image has neither ENTRYPOINT nor CMD; add one, or give the service a command")
        give_output(entry)
        change_root(entry)
        become_account(entry, given.get("PORT", "").isdigit() and int(given["PORT"]) < 1024)
        home = name_account(entry, (config.get("User") or "root").partition(":")[0])
        os.makedirs(config.get("WorkingDir") or "/", exist_ok=True)
        os.chdir(config.get("WorkingDir") or "/")
        volumes = [path.rstrip("/") + "/" for path in config.get("Volumes") or {}]
        for path in sorted([*entry.keep, *volumes], key=os.path.abspath):
            link_kept(entry, path)
        os.chdir(directory)
    except OSError as error:
        sys.exit(f"memories: can't enter the image: {error}. That needs root, or else user namespaces and Linux 5.11")
    own = dict(line.partition("=")[::2] for line in config.get("Env") or [])
    for number in signal.SIGPIPE, signal.SIGXFSZ:  # Python ignores them, and exec would pass that on.
        signal.signal(number, signal.SIG_DFL)
    try:
        os.execvpe(command[0], command, {"HOME": home, "PWD": directory, "PATH": os.defpath, **own, **given})
    except OSError as error:
        advice = "; without a shell, write the command as a list of words" * (command[0] == "sh")
        sys.exit(f"memories: can't execute {command[0]} in the image: {error.strerror}{advice}")
