"""Writes tar archives as streams, and loads an image into an engine without the layers that it has."""
from __future__ import annotations

import hashlib
import json
import os
import stat
import tarfile
from dataclasses import dataclass
from typing import IO, Callable, Iterable, Iterator

from .base import BLOCK, Document, require
from .engine import Engine, EngineError

END = bytes(2 * tarfile.BLOCKSIZE)


@dataclass(frozen=True)
class Member:
    """Of an archive. Its header has nothing else, so equal members give equal bytes."""
    path: str  # absolute
    mode: int  # with the type, as in st_mode
    owner: tuple[int, int] = 0, 0
    size: int = 0
    modified_s: int = 0
    source: str = ""  # the path of a file's content, or the target of a link
    content: bytes = b""  # in place of such a path

    def header(self) -> tarfile.TarInfo:
        info = tarfile.TarInfo(self.path.lstrip("/"))
        info.mode, info.size, info.mtime = stat.S_IMODE(self.mode), self.size, self.modified_s
        info.uid, info.gid = self.owner
        if stat.S_ISDIR(self.mode):
            info.type = tarfile.DIRTYPE
        elif stat.S_ISLNK(self.mode):
            info.type, info.linkname = tarfile.SYMTYPE, self.source
        return info


@dataclass(frozen=True)
class Layer:
    digest: str  # of its uncompressed archive, as "sha256:…"
    size: int
    read: Callable[[], Iterable[bytes]]


def directory(path: str, owner: tuple[int, int] = (0, 0), mode: int = 0o755) -> Member:
    return Member(path, stat.S_IFDIR | mode, owner)


def link(path: str, target: str, owner: tuple[int, int] = (0, 0)) -> Member:
    return Member(path, stat.S_IFLNK | 0o777, owner, source=target)


def file_with(path: str, content: bytes, owner: tuple[int, int] = (0, 0), mode: int = 0o644) -> Member:
    return Member(path, stat.S_IFREG | mode, owner, len(content), content=content)


def read_exactly(file: IO[bytes], size: int) -> Iterator[bytes]:
    while size:
        block = file.read(min(size, BLOCK))
        require(block, "a file of the image has changed while it was read; try again")
        size -= len(block)
        yield block


def read_file(path: str, size: int, offset: int = 0) -> Iterator[bytes]:
    with open(os.open(path, os.O_RDONLY | os.O_NOFOLLOW), "rb") as file:
        file.seek(offset)
        yield from read_exactly(file, size)


def write_member(header: tarfile.TarInfo, content: Iterable[bytes]) -> Iterator[bytes]:
    yield header.tobuf(tarfile.PAX_FORMAT, "utf-8", "surrogateescape")
    yield from content
    yield bytes(-header.size % tarfile.BLOCKSIZE)


def write_members(members: Iterable[Member]) -> Iterator[bytes]:
    for member in members:
        is_on_disk = stat.S_ISREG(member.mode) and member.source
        content = read_file(member.source, member.size) if is_on_disk else [member.content]
        yield from write_member(member.header(), content)


def finish_archive(pieces: Iterable[bytes]) -> Iterator[bytes]:
    """Joins small pieces, since each one would be a chunk of a request, and adds the archive's end."""
    held = bytearray()
    for piece in pieces:
        held += piece
        if len(held) >= BLOCK:
            yield bytes(held)
            held.clear()
    yield bytes(held) + END


# ---- Loading ----

def count_present_layers(engine: Engine, name: str, layers: list[Layer]) -> int:
    """An engine knows a layer only together with all those below it."""
    repository, digests = name.rpartition(":")[0] + ":", [layer.digest for layer in layers]
    count = 0
    for listed in engine.ask("GET /images/json"):
        is_other_version = any(tag.startswith(repository) for tag in listed.get("RepoTags") or [])
        if is_other_version and (image := engine.find_image(listed["Id"])):
            count = max(count, len(os.path.commonprefix([digests, image["RootFS"].get("Layers") or []])))
    return count


def write_image(name: str, config: bytes, layers: list[Layer], omitted: int) -> Iterator[bytes]:
    """In the format of `docker save`. An engine does not open the file of a layer that it has."""
    paths = [f"{index}.tar" for index in range(len(layers))]
    manifest = [{"Config": "config.json", "RepoTags": [name] if name else [], "Layers": paths}]
    yield from write_members([file_with("config.json", config),
                              file_with("manifest.json", json.dumps(manifest).encode())])

    for path, layer in list(zip(paths, layers))[omitted:]:
        yield from write_member(Member(path, stat.S_IFREG | 0o644, size=layer.size).header(), layer.read())


def load_image(engine: Engine, name: str, config: Document, layers: list[Layer], is_named: bool) -> str:
    """Returns the image's id. The engine verifies each layer's digest."""
    text = json.dumps({**config, "rootfs": {"type": "layers", "diff_ids": [each.digest for each in layers]}}).encode()

    def send(omitted: int) -> None:
        archive = finish_archive(write_image(name if is_named else "", text, layers, omitted))
        engine.follow("POST /images/load?quiet=1", archive, {"Content-Type": "application/x-tar"})

    present = count_present_layers(engine, name, layers)
    try:
        send(present)
    except EngineError as error:
        if not present or not error.code:
            raise
        send(0)  # The image that had these layers may have been removed meanwhile.
    return "sha256:" + hashlib.sha256(text).hexdigest()
