"""Reads the manifest of a bundle, which lists its files."""
from __future__ import annotations

import json
from dataclasses import dataclass
from typing import Iterator

from .base import BLOCK, require
from .settings import checked

ENTRIES_MAX = 200000


@dataclass
class Entry:
    kind: str  # "file", "program", "directory" or "link"
    path: str
    size: int = 0
    digest: str = ""  # of a file's content, which names its object
    target: str = ""  # of a link

    @property
    def is_file(self) -> bool:
        return self.kind in ("file", "program")

    @property
    def mode(self) -> int:
        return 0o755 if self.kind == "program" else 0o644

    def line(self) -> list[object]:
        """As the manifest has it."""
        if self.is_file:
            return [self.kind, self.path, self.size, self.digest]
        return [self.kind, self.path, self.target] if self.kind == "link" else [self.kind, self.path]


def entries(bundle: str) -> Iterator[Entry]:
    """Each entry lies in a directory that an earlier one has made, and so never behind a link."""
    with open("manifests/" + bundle, "rb") as file:
        require(json.loads(file.readline(BLOCK)) == {"bundle": 1}, "the manifest (the list of uploaded files) has "
                                                                   "an unknown format")
        directories, last = {""}, ""
        for number, line in enumerate(iter(lambda: file.readline(BLOCK), b"")):
            kind, path, *rest = json.loads(line)
            entry = Entry(kind, path, target=rest[0]) if kind == "link" else Entry(kind, path, *rest[:2])
            parent, _, name = path.rpartition("/")
            is_placed = parent in directories and name not in ("", ".", "..") and path[0] != "/"
            require(number < ENTRIES_MAX and last != "." and path > last and len(path.encode()) <= 4096
                    and (is_placed or path == "." and entry.is_file and not number)
                    and (entry.is_file and entry.size >= 0 and checked(entry.digest) or kind in ("directory", "link")),
                    f"bad entry in a manifest: {path!r:.200}")
            if kind == "directory":
                directories.add(path)
            last = path
            yield entry


def files_in(bundle: str) -> Iterator[Entry]:
    return (entry for entry in entries(bundle) if entry.is_file)
