"""Which paths of an image last, and where their files lie. container_files.py mounts them."""
from __future__ import annotations

import os
from dataclasses import dataclass
from pathlib import Path

from .base import Document
from .entry import KEPT, Entry, is_kept_file

TEMPORARY = "/tmp", "/run", "/var/run", "/var/tmp"  # as a VOLUME, these mean only that they are written to
KEPT_INSIDE = "/.memories-kept"  # A kept file is a link to there, so that SQLite's -wal stays beside it.
VOLUMES_INSIDE = "/.memories-volumes"  # only while the volumes are mounted


@dataclass(frozen=True)
class Volume:
    path: str
    place: str
    may_be_file: bool = False
    is_linked: bool = False  # even if it is a directory
    is_read_only: bool = False


def absolute(path: str) -> str:
    """A VOLUME or a mount's target, in one spelling."""
    return os.path.normpath("/" + path.lstrip("/"))


def kept_directory(entry: Entry) -> str:
    return KEPT_INSIDE if entry.container else f"{entry.data}/{KEPT}"


def volumes_of(entry: Entry, config: Document) -> list[Volume]:
    """A directory comes before what is in it. For one path the first counts: a named volume, then `keep`.

    Without a container, paths are links into one file system, so that a program can rename a file from one to another.
    Only root gets a VOLUME as a mount, since the `chown -R` of an entrypoint follows no link.
    """
    container, volumes = entry.container, []
    for text in container.volumes if container else []:
        name, path, *options = text.split(":")
        if not name.startswith("/"):
            volumes.append(Volume(path, f"{VOLUMES_INSIDE}/{name}", is_read_only="ro" in options))

    top = kept_directory(entry) if not container or container.is_workloads else f"{VOLUMES_INSIDE}/.{entry.service}"
    disposable = set(map(absolute, container.disposable if container else []))
    declared = [path.rstrip("/") + "/" for path in config.get("Volumes") or {} if absolute(path) not in disposable]
    for typed in [*entry.keep, *declared]:
        name = os.path.abspath(typed) if ".." in Path(typed).parts else typed
        is_linked = not container and (bool(entry.uid) or typed in entry.keep)
        if os.path.abspath(typed) not in TEMPORARY and os.path.abspath(typed) not in entry.shipped:
            volumes.append(Volume(typed, os.path.normpath(f"{top}/{name}"), is_kept_file(typed), is_linked))

    by_path: dict[str, Volume] = {}
    for volume in volumes:
        by_path.setdefault(os.path.normpath(volume.path), volume)
    return sorted(by_path.values(), key=lambda volume: Path(os.path.abspath(volume.path)).parts)
