"""Reads and writes the catalog, which lists what an archive can restore: docs/internals/formats.md.

A writer alternates between two objects, so the loss of one costs at most a round. Their names have its generation and
an *epoch*, which grows with each start and after some rounds. So a writer that was replaced can't overwrite the
current catalog, and no object collects thousands of versions.
"""
import json
import os
import re
import threading
import time
from contextlib import suppress
from typing import Optional

from postgresql.server import FAILURES, Failure, Settings, say
from .place import Refusal
from .repository import Repository

FORMAT = 2
WRITES_PER_EPOCH = 500
Edition = tuple[int, int]  # the generation and the epoch; format 1 has the epoch 0


def list_catalogs(repository: Repository) -> dict[Edition, list[str]]:
    parent = os.path.dirname(repository.place.path)
    if repository.place.is_directory and not os.path.isdir(parent):
        raise Refusal(os.EX_NOINPUT, f"there is no directory {parent}; create or mount it")

    editions: dict[Edition, list[str]] = {}
    for name in repository.place.names("catalog/"):
        if match := re.fullmatch(r"catalog/(\d+)(?:-(\d+)-[ab])?", name):
            editions.setdefault((int(match[1]), int(match[2] or 0)), []).append(name)
    return editions


def read_one_catalog(repository: Repository, name: str) -> Optional[Settings]:
    if "-" in name:
        text = repository.objects.get(name)
        return json.loads(text) if text else None

    stored = repository.place.get(name) or b""
    with suppress(Failure, ValueError):
        return dict(json.loads(repository.objects.cipher("-d", stored)))
    return None


def read_newest_catalog(repository: Repository, editions: dict[Edition, list[str]]) -> Settings:
    """The catalog of an earlier generation would silently lack all that its successor has written."""
    generation = max(editions)[0]
    for edition in sorted((one for one in editions if one[0] == generation), reverse=True):
        found = [catalog for name in editions[edition] if (catalog := read_one_catalog(repository, name))]
        if found and edition[1] and len(found) < len(editions[edition]):
            say("one of the two copies of the archive's catalog is unreadable, so the most recently archived "
                "changes may be missing")
        if found:
            return max(found, key=lambda catalog: int(catalog.get("serial", 0)))
    return {}


def read_catalog(repository: Repository) -> Settings:
    """Empty if there is none."""
    for _ in range(2):  # The writer may just have moved to another epoch.
        if not (editions := list_catalogs(repository)):
            return {}

        catalog = read_newest_catalog(repository, editions)
        if catalog.get("format", 0) > FORMAT:
            raise Failure(f"the archive has format {catalog['format']}, which needs a later version of memories")
        if "generation" in catalog:
            return catalog

    advice = "restore an earlier version of catalog/, or see docs/internals/archive-by-hand.md"
    if catalog:
        raise Failure(f"the archive at {repository.address} has lost both copies of its catalog; {advice}")
    raise Refusal(os.EX_NOPERM, f"the archive at {repository.address} is encrypted with another passphrase. "
                  f"If the passphrase is right, its catalog is damaged; {advice}")


class CatalogWriter:
    """Several threads change the catalog, each its own members, and lists only in place."""

    def __init__(self, repository: Repository, catalog: Settings) -> None:
        self.repository = repository
        self.catalog: Settings = catalog | {"format": FORMAT}
        self.epoch = 1 + max((epoch for _, epoch in list_catalogs(repository)), default=0)
        self.writes = 0  # in this epoch
        self.lock = threading.Lock()

    def edition(self) -> Edition:
        return self.catalog["generation"], self.epoch

    def is_current(self) -> bool:
        with self.lock:
            editions = list_catalogs(self.repository)
            return bool(editions) and max(editions) <= self.edition()

    def write_copy(self, is_stopped: bool) -> tuple[str, bytes]:
        serial = self.catalog.get("serial", 0) + 1
        name = f"catalog/{self.catalog['generation']}-{self.epoch}-{'ab'[serial % 2]}"
        text = json.dumps(self.catalog | {"serial": serial, "seen": int(time.time()), "is_stopped": is_stopped})
        self.repository.objects.put(name, text.encode())
        self.catalog["serial"] = serial
        return name, text.encode()

    def replace_previous(self, name: str, text: bytes) -> None:
        """Releases that know only format 1 read catalog/GENERATION, and stop at its format."""
        if self.repository.objects.get(name) != text:
            raise Failure(f"the archive returned different content for {name} than was written")

        notice = self.repository.objects.cipher("-e", json.dumps({"format": FORMAT}).encode())
        self.repository.place.put(f"catalog/{self.catalog['generation']}", notice)

        editions = list_catalogs(self.repository)
        previous = [name for one in editions if one[1] and one < self.edition() for name in editions[one]]
        with suppress(*FAILURES):  # A bucket that forbids deletions loses nothing.
            for name in previous:
                self.repository.place.delete(name)

    def write(self, is_stopped: bool = False) -> Settings:
        """Returns what was written. The first and the last state go to both copies."""
        with self.lock:
            if self.writes >= WRITES_PER_EPOCH:
                self.epoch += 1
                self.writes = 0

            if is_stopped or not self.writes:
                self.write_copy(is_stopped)
            name, text = self.write_copy(is_stopped)
            if not self.writes:
                self.replace_previous(name, text)

            self.writes += 1
            return dict(json.loads(text))
