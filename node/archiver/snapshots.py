"""Lists restic's snapshots, and deletes those that the retention no longer needs."""
import calendar
import json
import re
import time
from operator import itemgetter

from postgresql.server import Settings
from .repository import Repository

# Each snapshot is kept for a day, and then one in ten minutes: restic reads them all to find one.
DENSE_S, SPARSE_S = 86400, 600
ARGUMENTS_MAX = 500


def seconds_of(text: str) -> float:
    """Of RFC 3339 in UTC."""
    return calendar.timegm(time.strptime(text[:19], "%Y-%m-%dT%H:%M:%S")) + float("0" + text[19:].rstrip("Z"))


def list_snapshots(repository: Repository) -> list[Settings]:
    """The oldest first. A snapshot's end is a tag of the next one; if that is gone, it is guessed."""
    found = json.loads(repository.restic("snapshots", "--no-lock")) or []
    ends = dict(tag.split("=") for one in found for tag in one.get("tags") or [] if tag.count("=") == 1)
    return sorted(({"id": one["id"], "host": one["hostname"], "at": (at := seconds_of(one["time"])),
                    "ended": float(ends.get(one["id"][:8], at + 60))} for one in found), key=itemgetter("at"))


def expire_snapshots(repository: Repository, catalog: Settings, horizon: float) -> None:
    """Also those of releases. The last of a period stays, since it tells how the files were until the next change."""
    catalog["files"] = [part for part in catalog["files"] if part["until"] >= horizon or part is catalog["files"][-1]]
    while catalog["releases"][1:] and catalog["releases"][1]["at"] <= horizon:
        del catalog["releases"][0]
    hosts = {part["host"] for part in catalog["files"]}
    snapshots = [one for one in list_snapshots(repository) if re.fullmatch(r"files-\d+|releases", one["host"])]
    periods = {(one["host"], 0 if one["ended"] <= horizon else one["at"] // SPARSE_S
                if one["at"] < catalog["clock"] - DENSE_S else one["id"]): one["id"][:8]
               for one in snapshots if one["host"] in hosts}
    kept = {*periods.values(), *(entry["snapshot"][:8] for entry in catalog["files"] + catalog["releases"])}
    expired = [one["id"] for one in snapshots if one["id"][:8] not in kept]
    for first in range(0, len(expired), ARGUMENTS_MAX):
        repository.restic("forget", *expired[first:first + ARGUMENTS_MAX])
    if expired:
        repository.restic("prune", "--max-unused=20%", "--max-repack-size=256M")
