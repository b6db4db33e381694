"""Repairs pgBackRest's archive.info and backup.info, which have the keys to a log. Each exists twice.

pgBackRest uses the copy of a damaged file without a word. So it gets one file of each kind at a time, in a directory.
"""
import tempfile
from itertools import product

from postgresql.server import Settings, say
from .base_backups import describe_stanza
from .repository import Repository

# Of `pgbackrest info`: the stanza is in order, or only has no backup yet.
READABLE_CODES = 0, 2


def info_pairs(log: Settings) -> list[list[str]]:
    return [[f"database/{log['id']}/{kind}/db/{kind}.info{suffix}" for suffix in ("", ".copy")]
            for kind in ("archive", "backup")]


def can_open(repository: Repository, log: Settings, files: dict[str, bytes]) -> bool:
    with tempfile.TemporaryDirectory(dir=repository.scratch) as directory:
        trial = repository.in_directory(directory)
        for name, stored in files.items():
            trial.place.put(name.removesuffix(".copy"), stored)
        return describe_stanza(trial, log)["status"]["code"] in READABLE_CODES


def read_intact_info(repository: Repository, log: Settings) -> dict[str, bytes]:
    """Empty unless there is one of each kind."""
    pairs = info_pairs(log)
    stored = {name: repository.place.get(name) or b"" for pair in pairs for name in pair}

    intact: dict[str, bytes] = {}
    for names in product(*pairs):
        files = {name: stored[name] for name in names}
        if can_open(repository, log, files):
            intact |= files
    return intact


def repair_info_files(repository: Repository, log: Settings) -> bool:
    """Returns whether pgBackRest can open its repository. One wrong response must not end a log."""
    intact = read_intact_info(repository, log) or read_intact_info(repository, log)
    for pair in info_pairs(log):
        for name, twin in pair, reversed(pair):
            if name not in intact and twin in intact:
                say(f"the object {name} is lost or damaged, and is replaced by its second copy")
                repository.place.put(name, intact[twin])
    return bool(intact)
