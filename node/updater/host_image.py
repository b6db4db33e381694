"""The image of a tree that was built on this node. It has no system of its own: its containers mount the node's /usr.

The layers that change least come first: the system's files, the tools, the installed packages, large files, the rest.
"""
from __future__ import annotations

import glob
import hashlib
import os
import stat
import time
from dataclasses import replace
from functools import partial
from pathlib import PurePath
from typing import Iterator

from .base import BLOCK, Document, digest_of, load, require, save
from .entry import USUAL_PATH
from .languages import TOOLS, tools_in
from .layers import Layer, Member, directory, file_with, finish_archive, link, write_members
from .layout import IMAGE_TREE
from .manifest import files_in
from .node import Node
from .processes import UNBUFFERED
from .programs import build_variables
from .settings import Settings
from .steps import are_equal_files, leads_through_link
from .trees import tree_of

USER = 65532, 65532
HOST_LABEL = "memories.host"
DIGESTS_FILE = "layers.json"  # the digests and sizes of the last image's layers, by digests of their members
ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
# What programs and libraries of /usr read. The rest of /etc describes the node, or may have its secrets.
SYSTEM_FILES = """alternatives ca-certificates debian_version fonts gai.conf ghostscript ImageMagick-* java-*
    ld.so.cache ld.so.conf ld.so.conf.d libreoffice locale.alias localtime magic mime.types nginx/mime.types os-release
    papersize perl php protocols python3* services ssl/certs ssl/openssl.cnf texmf timezone xml""".split()
OWN_FILES = {
    "/etc/passwd": f"root:x:0:0::/root:/bin/sh\napp:x:{USER[0]}:{USER[1]}::/tmp:/bin/sh\n"
                   "nobody:x:65534:65534::/nonexistent:/usr/sbin/nologin\n",
    "/etc/group": f"root:x:0:\napp:x:{USER[1]}:\nnogroup:x:65534:\n",
    "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files dns\n"}
TEMPORARY = "/tmp", "/var/tmp"


def members_below(source: str, path: str, owner: tuple[int, int] = (0, 0)) -> Iterator[Member]:
    """Those that all accounts can read. Files keep their times: Python's caches and nginx's ETags depend on them."""
    waiting = [(source, path)]
    while waiting:
        source, path = waiting.pop()
        info = os.lstat(source)
        if not info.st_mode & stat.S_IROTH:
            continue

        if stat.S_ISDIR(info.st_mode):
            yield directory(path, owner)
            waiting += [(f"{source}/{name}", f"{path}/{name}") for name in os.listdir(source)]
        elif stat.S_ISLNK(info.st_mode):
            yield link(path, os.readlink(source), owner)
        elif stat.S_ISREG(info.st_mode):
            yield Member(path, info.st_mode & ~0o7022, owner, info.st_size, int(info.st_mtime), source)


def parent_at(path: str) -> Member:
    if path in TEMPORARY:
        return directory(path, mode=0o1777)
    return directory(path, USER if PurePath(path).is_relative_to(IMAGE_TREE) else (0, 0))


def with_parents(members: list[Member]) -> list[Member]:
    """Sorted. A directory that a layer only implies would lose its owner and mode."""
    by_path = {member.path: member for member in members}
    for member in members:
        path = member.path
        while (path := os.path.dirname(path)) != "/" and path not in by_path:
            by_path[path] = parent_at(path)
    return [by_path[path] for path in sorted(by_path)]


# ---- The layers' members ----

def system_members() -> list[Member]:
    """/sbin is a directory, since Docker mounts its init there."""
    require(os.path.realpath("/lib") == "/usr/lib", "build: this node has system programs outside of /usr, which "
                                                    "are not available in containers; use Debian 12, Ubuntu 22.04 "
                                                    "or a later system, or build: dockerfile")
    members = [parent_at(path) for path in (*TEMPORARY, "/usr", "/run", "/root", "/sbin")]
    members += [link(path, os.readlink(path)) for path in ("/bin", *glob.glob("/lib*")) if os.path.islink(path)]
    members += [link("/sbin/ldconfig", "/usr/sbin/ldconfig"), link("/var/run", "/run")]
    members += [file_with(path, text.encode()) for path, text in OWN_FILES.items()]

    for pattern in SYSTEM_FILES:
        members += [member for path in glob.glob("/etc/" + pattern) for member in members_below(path, path)]
    return members


def tool_members(settings: Settings) -> list[list[Member]]:
    """A tool names its own path in its files, so it keeps that."""
    needed = [path for name, path in tools_in(settings.tree).items() if not TOOLS[name].only_builds]
    return [list(members_below(path, path)) for path in needed]


def is_environment_of(step: str, member: Member) -> bool:
    """Whether the member is the link that steps.py lays. A build may imitate that, to make root read other files."""
    path = member.path.removeprefix(IMAGE_TREE + "/")
    if not stat.S_ISLNK(member.mode) or member.source != f"{step}/{path}":
        return False
    return not leads_through_link(step, path) and os.path.exists(member.source + "/pyvenv.cfg")


def tree_members(node: Node, settings: Settings) -> Iterator[Member]:
    """A virtual environment moves into the tree. The paths of the build's steps, which its files name, lead there."""
    steps = [node.layout.builds + key for key in tree_of(node, settings).builds]
    for member in members_below(settings.tree, IMAGE_TREE, USER):
        if any(is_environment_of(step, member) for step in steps):
            yield from members_below(member.source, member.path, USER)
        else:
            yield member

    yield from (link(step, IMAGE_TREE) for step in steps)


def is_installed(member: Member, first_step: str) -> bool:
    """Whether the build's first step, which installs the dependencies, has made the file as it is."""
    original = first_step + member.path.removeprefix(IMAGE_TREE)
    if not stat.S_ISREG(member.mode) or not os.path.isfile(original):
        return False
    return os.path.samefile(original, member.source) or are_equal_files(original, member.source)


def divide_tree(node: Node, settings: Settings) -> list[list[Member]]:
    shipped = {f"{IMAGE_TREE}/{entry.path}" for entry in files_in(settings.trees[settings.tree_name])}
    first_steps = [node.layout.builds + key for key in tree_of(node, settings).builds[:1]]
    installed, large, rest = list[Member](), list[Member](), list[Member]()
    for member in tree_members(node, settings):
        if member.path not in shipped and any(is_installed(member, step) for step in first_steps):
            installed.append(member)
        elif member.path in shipped and member.size >= BLOCK:
            large.append(member)
        else:
            rest.append(member)

    below = {member.path for member in with_parents(installed + large)}
    return [installed, large, [member for member in rest if member.path not in below]]


# ---- The image ----

def write_layer(members: list[Member]) -> Iterator[bytes]:
    return finish_archive(write_members(members))


def measure(members: list[Member]) -> tuple[str, int]:
    digest, size = hashlib.sha256(), 0
    for block in write_layer(members):
        digest.update(block)
        size += len(block)
    return "sha256:" + digest.hexdigest(), size


def identify(member: Member) -> str:
    """Changes with the member, without a look at its content."""
    if not stat.S_ISREG(member.mode) or not member.source:
        return repr(member)
    info = os.lstat(member.source)
    return repr((replace(member, source=""), info.st_ino, info.st_mtime_ns))


def make_layers(groups: list[list[Member]]) -> list[Layer]:
    """Only new layers are read here, so an update does not take longer with the size of the packages."""
    known, measured, layers = load(DIGESTS_FILE), {}, []
    for members in map(with_parents, filter(None, groups)):
        key = digest_of([identify(member) for member in members])
        digest, size = measured[key] = known.get(key) or measure(members)
        layers.append(Layer(digest, size, partial(write_layer, members)))

    save(DIGESTS_FILE, measured)
    return layers


def image_variables(settings: Settings) -> list[str]:
    variables = dict([UNBUFFERED], HOME="/tmp", LANG="C.UTF-8", PATH=USUAL_PATH)
    if settings.build:
        variables = build_variables(settings.build, settings.tree, variables)
    return [f"{name}={value.replace(settings.tree, IMAGE_TREE)}" for name, value in variables.items()]


def make_host_image(node: Node, settings: Settings) -> tuple[Document, list[Layer]]:
    require(os.path.isdir(settings.tree), "workload.directory is a file, and a swarm needs a directory")
    layers = make_layers([system_members(), *tool_members(settings), *divide_tree(node, settings)])

    machine = os.uname().machine
    config = {"User": f"{USER[0]}:{USER[1]}", "WorkingDir": IMAGE_TREE, "Env": image_variables(settings),
              "Labels": {HOST_LABEL: "true"}}
    return {"architecture": ARCHITECTURES.get(machine, machine), "os": "linux", "config": config,
            "created": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())}, layers
