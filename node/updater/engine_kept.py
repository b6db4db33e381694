"""`keep` and %d on a swarm: links from an image into the workload's volume, which is laid out like a node's %d.

The engine resolves all paths, within containers that never start. So no link of an image leads to the node's files.
"""
from __future__ import annotations

import os
import tarfile
import tempfile
from contextlib import contextmanager
from pathlib import PurePath
from typing import IO, Callable, Iterable, Iterator
from urllib.parse import quote

from .base import BLOCK, Document, require
from .container_files import Table, look_up_user, parse_table
from .engine import Engine
from .entry import KEPT, is_kept_file
from .layers import directory, finish_archive, link, read_exactly, write_member, write_members
from .layout import IMAGE_DATA
from .settings import Builder
from .volumes import absolute

WORKBENCH = "memories-workbench"  # the name of the container
VOLUME_PARENT = "/.memories-volume"  # in it


@contextmanager
def workbench(engine: Engine, image: str, mounts: list[Document]) -> Iterator[str]:
    config = (engine.find_image(image) or {}).get("Config") or {}
    command = None if config.get("Cmd") or config.get("Entrypoint") else ["sh"]  # The engine demands one.
    container = engine.create_container(WORKBENCH, {"Image": image, "Cmd": command,
                                                    "HostConfig": {"NetworkMode": "none", "Mounts": mounts}})
    try:
        yield container
    finally:
        engine.remove_container(container)


@contextmanager
def open_archive(engine: Engine, container: str, path: str) -> Iterator[tarfile.TarFile]:
    """Its names begin with the path's last part."""
    with engine.patient.open(f"GET /containers/{container}/archive?path={quote(path)}") as response, \
            tarfile.open(fileobj=response, mode="r|") as archive:
        yield archive


def copy_members(archive: tarfile.TarFile, rename: Callable[[str], str]) -> Iterator[bytes]:
    """rename: returns "" to omit a member."""
    for member in archive:
        if not (name := rename(member.name)):
            continue

        content = archive.extractfile(member) if member.isfile() else None
        member.name, member.pax_headers = name, {}
        if member.islnk():
            member.linkname = rename(member.linkname)
        yield from write_member(member, read_exactly(content, member.size) if content else [])


def unpack_later(engine: Engine, container: str, target: str, pieces: Iterable[bytes]) -> None:
    """For pieces that come from the same container: the engine locks it while it sends an archive."""
    file: IO[bytes]
    with tempfile.TemporaryFile(dir="incoming") as file:
        file.writelines(finish_archive(pieces))
        file.seek(0)
        engine.unpack(container, target, iter(lambda: file.read(BLOCK), b""))


# ---- The image's user ----

def read_table(engine: Engine, container: str, path: str, width: int) -> Table:
    if not engine.has_path(container, path):
        return []

    with open_archive(engine, container, path) as archive:
        member = archive.next()
        content = archive.extractfile(member) if member and member.isfile() else None
        return parse_table(content.read(1 << 20).decode(errors="replace") if content else "", width)


def find_owner(engine: Engine, container: str, text: str) -> tuple[int, int]:
    """The ids that Docker gives to a program for this USER."""
    accounts, groups = read_table(engine, container, "/etc/passwd", 7), read_table(engine, container, "/etc/group", 4)
    user = look_up_user(text, accounts, groups)
    return user.uid, user.gid


# ---- Links in the image ----

def all_kept_paths(builder: Builder, config: Document) -> dict[str, str]:
    """By its path in the image, each kept path as it was written."""
    working_dir = builder.working_dir or config.get("WorkingDir") or "/"
    return {os.path.normpath(os.path.join(working_dir, typed)): typed for typed in builder.keep}


def kept_paths(builder: Builder, config: Document) -> dict[str, str]:
    """Those that need a link: a path within another one needs none."""
    paths = all_kept_paths(builder, config)
    return {path: typed for path, typed in paths.items()
            if not any(path.startswith(other + "/") for other in paths)}


def place_of(path: str, typed: str) -> str:
    """As in volumes.py."""
    return os.path.normpath(f"{IMAGE_DATA}/{KEPT}/{path if '..' in PurePath(typed).parts else typed}")


def unkept_volumes(builder: Builder, config: Document) -> Document:
    """The VOLUMEs that stay. At a kept path Docker would follow the link, and cover the files with a task's volume."""
    kept = [IMAGE_DATA, *kept_paths(builder, config)]
    return {path: options for path, options in (config.get("Volumes") or {}).items()
            if not any(map(PurePath(absolute(path)).is_relative_to, kept))}


def check_kept_path(engine: Engine, container: str, path: str, typed: str) -> None:
    """Of a link, the volume would get only the link, and each task would write to files of its own."""
    require(not PurePath(IMAGE_DATA).is_relative_to(path), f"keep: {typed} can't be kept, because it contains the "
                                                           "directory in which kept files are stored")

    target = (engine.find_path(container, path) or {}).get("linkTarget")
    require(not target, f"keep: {typed} is a link to {target} in the image, so a swarm would not keep its files; "
            "remove the link, or keep its target instead")


def write_first_content(engine: Engine, container: str, path: str, typed: str,
                        owner: tuple[int, int]) -> Iterator[bytes]:
    place = place_of(path, typed)
    parents = [str(each) for each in reversed(PurePath(place).parents) if each.is_relative_to(IMAGE_DATA)]
    yield from write_members(directory(parent, owner) for parent in parents)

    if engine.has_path(container, path):
        with open_archive(engine, container, path) as archive:
            yield from copy_members(archive, lambda name: place[1:] + name.removeprefix(os.path.basename(path)))
    elif not is_kept_file(typed):
        yield from write_members([directory(place, owner)])


def lay_link(engine: Engine, container: str, path: str, target: str, owner: tuple[int, int]) -> None:
    """From the deepest directory that exists, which may be a link itself."""
    parent = next(each for each in PurePath(path).parents if engine.has_path(container, str(each)))
    name = PurePath(path).relative_to(parent)
    missing = [directory(str(each), owner) for each in reversed(name.parents) if each.name]
    engine.unpack(container, str(parent), finish_archive(write_members([*missing, link(str(name), target, owner)])))


def add_links(engine: Engine, builder: Builder, image: str, config: Document) -> None:
    """Creates the image `builder.image`, with one more layer. Docker fills a new volume from its data directory.

    `image` must have no VOLUMEs, since a commit omits what is written there. They come back from `config`.
    """
    with workbench(engine, image, []) as container:
        for path, typed in all_kept_paths(builder, config).items():
            check_kept_path(engine, container, path, typed)

        owner = find_owner(engine, container, builder.user or config.get("User") or "")
        top = [directory(os.path.dirname(IMAGE_DATA)), directory(IMAGE_DATA, owner)]
        engine.unpack(container, "/", finish_archive(write_members(top)))

        for path, typed in kept_paths(builder, config).items():
            unpack_later(engine, container, "/", write_first_content(engine, container, path, typed, owner))
            lay_link(engine, container, path, place_of(path, typed), owner)

        repository, _, tag = builder.image.rpartition(":")
        engine.patient.ask(f"POST /commit?container={container}&repo={quote(repository)}&tag={quote(tag)}",
                           {"Volumes": unkept_volumes(builder, config)})


# ---- Places in the volume ----

def add_missing_places(engine: Engine, builder: Builder) -> None:
    """Gives a volume that exists the first content of newly kept paths. It changes nothing that is there."""
    image = engine.find_image(builder.image) if builder.keep else None
    if not image or not engine.find(f"GET /volumes/{quote(builder.volume)}"):
        return

    top = os.path.dirname(IMAGE_DATA)
    places = [PurePath(place_of(*each)).relative_to(top) for each in kept_paths(builder, image["Config"]).items()]
    mount = {"Type": "volume", "Source": builder.volume, "Target": f"{VOLUME_PARENT}/{os.path.basename(IMAGE_DATA)}"}
    with workbench(engine, builder.image, [mount]) as container:
        def is_missing(path: PurePath) -> bool:
            return not engine.has_path(container, f"{VOLUME_PARENT}/{path}")

        missing = list(filter(is_missing, places))
        parents = {parent for place in missing for parent in place.parents if is_missing(parent)}
        if missing and is_missing(PurePath(os.path.basename(IMAGE_DATA), KEPT)):
            parents.add(PurePath(os.path.basename(IMAGE_DATA)))  # Docker gives its owner only to an empty volume.

        def choose(name: str) -> str:
            path = PurePath(name)
            return name if path in parents or any(map(path.is_relative_to, missing)) else ""

        def write_missing() -> Iterator[bytes]:
            with open_archive(engine, container, IMAGE_DATA) as archive:
                yield from copy_members(archive, choose)

        if missing:
            unpack_later(engine, container, VOLUME_PARENT, write_missing())
