"""The running version's build as an archive among the data, and so in backups.

A node that begins with these data then gets the same packages, and needs no internet; a restore test has none.
"""
import fnmatch
import os
import pkgutil
import shutil
import stat
from contextlib import suppress
from pathlib import Path

from .base import Refusal, digest_of, remove, require
from .commands import TOOL_TIMEOUT_S, run_tool
from .files import open_among_data, write_among_data
from .node import Node
from .sandbox import run_confined
from .space import require_space, size_of

SAVED_BUILDS = ".memories-build-*.tar.gz"
UNPACK = 'tar --extract --gzip --no-same-owner --file=archive && exec python3 -I -c "$@"'


def saved_name(keys: list[str]) -> str:
    return SAVED_BUILDS.replace("*", digest_of(keys)[:32]) if keys else ""


def pack_build(node: Node, keys: list[str]) -> None:
    """Into the private directory, where the archive stays for a rollback. Its copy must fit among the data."""
    name, builds = saved_name(keys), node.layout.builds
    if keys and not os.path.exists(name):
        require_space(node, "the build's archive", size_of(*(builds + key for key in keys)) // 2)
        Path(builds, "origin").write_text(builds)
        run_tool(node, "tar", "-c", "--use-compress-program=gzip -1", "--file=packing", "origin", *keys,
                 directory=builds)
        run_tool(node, "sync", builds + "packing")
        os.rename(builds + "packing", name)
    if keys and not os.path.exists(f"{node.layout.data}/{name}"):
        require_space(node, "the build's copy for backups", os.path.getsize(name), directory=node.layout.data)


def save_build(node: Node, keys: list[str]) -> None:
    name = saved_name(keys)
    if keys and not os.path.exists(f"{node.layout.data}/{name}"):
        pack_build(node, keys)
        with open(name, "rb") as archive:
            write_among_data(node, name, archive)


def drop_saved_builds(directory: str, *kept: list[str]) -> None:
    with suppress(OSError):
        for name in set(fnmatch.filter(os.listdir(directory), SAVED_BUILDS)) - set(map(saved_name, kept)):
            os.unlink(f"{directory}/{name}")


def unpack_build(node: Node, keys: list[str]) -> None:
    """Only for a new node. Services can write to the archive, so it is trusted no more than a build is."""
    name, builds, directory = saved_name(keys), node.layout.builds, node.layout.builds + "unpacking"
    if not os.path.exists(f"{node.layout.data}/{name}"):
        return
    remove(directory)
    os.makedirs(directory)
    try:
        with open_among_data(node.layout, name) as source, open(directory + "/archive", "wb") as target:
            shutil.copyfileobj(source, target)
        relocate = (pkgutil.get_data(__package__, "relocate.py") or b"").decode()
        run_confined(node, ["sh", "-c", UNPACK, "sh", relocate, builds], directory, {"PATH": os.environ["PATH"]},
                     TOOL_TIMEOUT_S)
        for key in keys:
            require(stat.S_ISDIR(os.lstat(f"{directory}/{key}").st_mode), "not a directory")
            remove(builds + key)
            os.rename(f"{directory}/{key}", builds + key)
        node.note_built(*keys)
    except (OSError, Refusal):
        node.warn("the backup's copy of the build can't be unpacked, so the build runs again")
        drop_saved_builds(node.layout.data)
