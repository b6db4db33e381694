"""The running version's build as an archive among the data, and so in backups.

A node that begins with these data then gets the same packages, and needs no internet; a restore test has none.
"""
import fnmatch
import os
import shutil
import stat
from contextlib import suppress
from pathlib import Path

from .files import open_among_data, write_among_data
from .node import BUILDS, DATA, Refusal, digest_of, remember, remove, require, warn
from .processes import run
from .sandbox import run_confined

SAVED_BUILDS = ".memories-build-*.tar.gz"
# python3 -c RELOCATE BUILDS: links and texts, such as the scripts of a virtual environment, name the other node's path.
RELOCATE = ("import os, sys, pathlib\n"
            "old, new = open('origin', 'rb').read(), os.fsencode(sys.argv[1])\n"
            "for path in list(pathlib.Path().rglob('*')) if old != new else []:\n"
            "    if path.is_symlink():\n"
            "        target = os.readlink(bytes(path))\n"
            "        path.unlink()\n"
            "        os.symlink(target.replace(old, new), path)\n"
            "    elif path.is_file() and path.stat().st_size < 1 << 25:\n"
            "        text = path.read_bytes()\n"
            "        if old in text and 0 not in text:\n"
            "            path.write_bytes(text.replace(old, new))\n")


def saved_name(keys: list[str]) -> str:
    return SAVED_BUILDS.replace("*", digest_of(keys)[:32]) if keys else ""


def pack_build(keys: list[str]) -> None:
    """Into the private directory, where it stays for the way back."""
    name = saved_name(keys)
    if keys and not os.path.exists(name):
        Path(BUILDS, "origin").write_text(BUILDS)
        run("tar", ["tar", "-c", "--use-compress-program=gzip -1", "--file=packing", "origin", *keys], 3600, BUILDS)
        run("sync", ["sync", BUILDS + "packing"], 3600)
        os.rename(BUILDS + "packing", name)


def save_build(keys: list[str]) -> None:
    name = saved_name(keys)
    if keys and not os.path.exists(f"{DATA}/{name}"):
        pack_build(keys)
        with open(name, "rb") as archive:
            write_among_data(name, archive)


def drop_saved_builds(directory: str, *kept: list[str]) -> None:
    with suppress(OSError):
        for name in set(fnmatch.filter(os.listdir(directory), SAVED_BUILDS)) - set(map(saved_name, kept)):
            os.unlink(f"{directory}/{name}")


def unpack_build(keys: list[str]) -> None:
    """Only for a new node. Services can write to the archive, so it is trusted no more than a build is."""
    name, directory = saved_name(keys), BUILDS + "unpacking"
    if not os.path.exists(f"{DATA}/{name}"):
        return
    remove(directory)
    os.makedirs(directory)
    try:
        with open_among_data(name) as source, open(directory + "/archive", "wb") as target:
            shutil.copyfileobj(source, target)
        script = 'tar --extract --gzip --no-same-owner --file=archive && exec python3 -I -c "$@"'
        run_confined(["sh", "-c", script, "sh", RELOCATE, BUILDS], directory, {"PATH": os.environ["PATH"]}, 3600)
        for key in keys:
            require(stat.S_ISDIR(os.lstat(f"{directory}/{key}").st_mode), "not a directory")
            remove(BUILDS + key)
            os.rename(f"{directory}/{key}", BUILDS + key)
        run("sync", ["sync", "-f", BUILDS], 3600)
        remember(built=keys)
    except (OSError, Refusal):
        warn("the backup's copy of the build can't be unpacked, so the build runs again")
        drop_saved_builds(DATA)
