"""What the updater tells container.py about a program of an image; and the ids that containers have on the node."""
from __future__ import annotations

import json
import os
import re
import stat
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from typing import Callable

from .base import Document, parse, read, write_fully

IMAGE = ".image"  # the output of image.sh
OWN_COMMAND = "CMD"
KEPT = ".kept"  # below the data directory
VOLUMES = ".volumes"  # likewise
LAYERS = "containers"  # in the private directory: a numbered one for the writable layer of each container
VARIABLES = "MEMORIES_VARIABLES"  # as JSON, so that root's Python gets none of them
USUAL_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

FIRST_ID = 2001000000  # of a container's root, as in common/product/container_ids.h
ID_COUNT = 65536
CLOSED_ID = FIRST_ID + ID_COUNT  # owns directories that neither a container nor an account may enter


@dataclass(frozen=True)
class Published:
    port: int
    target: int
    address: str = ""  # empty: all


@dataclass(frozen=True)
class Container:
    """The member `container` of a service (docs/internals/shipping.md). Without a source, the image is built."""
    image: str = ""
    archive: str = ""  # the reference of a bundle
    is_workloads: bool = False
    entrypoint: list[str] | None = None
    user: str = ""
    working_dir: str = ""
    volumes: list[str] = field(default_factory=list)
    disposable: list[str] = field(default_factory=list)  # the image's VOLUMEs that need not last
    depends_on: list[str] = field(default_factory=list)
    published: list[Published] = field(default_factory=list)
    serves_web: bool = False  # the variable PORT has the node's port
    port: int = 0
    usual_port: int = 0

    @property
    def source(self) -> str:
        return self.image or self.archive


def parse_container(document: Document | None) -> Container | None:
    if document is None:
        return None
    return parse(Container, document, published=[parse(Published, each) for each in document.get("published", [])])


@dataclass(frozen=True)
class Entry:
    image: str
    service: str
    table: str  # see container_table.py
    layers: str  # the path of LAYERS
    data: str
    shared: list[str]  # the node's directories that the program sees, at the same paths
    keep: list[str]
    uid: int  # of the service's account
    gid: int
    groups: list[int]
    has_systemd: bool
    is_service: bool = False  # and not a job or another command
    in_data: bool = False  # it starts in the data directory

    # Without `container`, the program has its account's ids, and the node's network, processes and devices.
    container: Container | None = None
    shipped: dict[str, str] = field(default_factory=dict)  # the node's path for a path in the container; read-only
    peers: list[str] = field(default_factory=list)  # all services that have containers
    node_address: str = ""
    listens_at: str = ""  # the address of its ports on the node; empty: all
    node_ports: list[tuple[str, int]] = field(default_factory=list)  # those of the node's loopback that it reaches


def tell(text: str) -> None:
    """In the program's log."""
    write_fully(2, f"memories: {text}\n".encode(errors="replace"))


def read_image_file(image: str, name: str) -> str:
    """One of those that image.sh leaves. A build may have put a link to a file of the node there."""
    with open(os.open(f"{image}/{name}", os.O_RDONLY | os.O_NOFOLLOW), "rb") as file:
        return file.read(1 << 20).decode(errors="replace")


def read_image_config(image: str) -> Document:
    return dict(json.loads(read_image_file(image, "config.json")))


def is_kept_file(typed: str) -> bool:
    return bool(re.search(r"[^/]\.\w+$", typed))


def is_container_id(number: int) -> bool:
    return FIRST_ID <= number <= CLOSED_ID


def has_container_ids() -> bool:
    """Otherwise this process is not the machine's root, and a container has one user, who is this process's."""
    ranges = [[int(word) for word in line.split()] for line in read("/proc/self/uid_map").splitlines()]
    return not os.getuid() and any(first <= FIRST_ID and CLOSED_ID < first + count for first, _, count in ranges)


def make_closed_directory(path: str) -> None:
    """Providers leave a container's ids alone when they give a node's files to its accounts."""
    os.makedirs(path, 0o700, exist_ok=True)
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    os.fchmod(descriptor, 0o700)
    if has_container_ids():
        os.fchown(descriptor, CLOSED_ID, CLOSED_ID)
    os.close(descriptor)


def visit_tree(path: str, visit: Callable[[int], None], counts: Callable[[os.stat_result], bool] = bool,
               ignored: type[OSError] = FileNotFoundError, parent: int | None = None) -> None:
    """Calls `visit` with a descriptor of each file that counts, and of a directory after what is in it.

    It follows no link that a service may have laid: root would give away what that points to.
    ignored: the errors that only skip a file, or the content of a directory.
    """
    with suppress(ignored, RecursionError), ExitStack() as stack:
        descriptor = os.open(path, os.O_PATH | os.O_NOFOLLOW, dir_fd=parent)
        stack.callback(os.close, descriptor)
        if not counts(info := os.fstat(descriptor)):
            return

        if stat.S_ISDIR(info.st_mode):
            with suppress(ignored):
                directory = os.open(".", os.O_RDONLY, dir_fd=descriptor)
                stack.callback(os.close, directory)
                for name in os.listdir(directory):
                    visit_tree(name, visit, counts, ignored, directory)
        visit(descriptor)
