"""Takes PostgreSQL's base backups, and deletes those that the retention no longer needs."""
import json
import re
import time
from contextlib import suppress
from typing import Any, Callable

from postgresql.server import Failure, Server, Settings, say
from .moments import reach_of
from .periods import drop_periods
from .programs import ProgramFailure
from .repository import Repository
from .shipper import Shipper
from .wal import SEGMENT_BYTES, end_of, first_segment_of, is_clean, position_of, segment_number

# A base backup saves a restore the replay of the segments before it.
FULL_EVERY_S = 7 * 86400
SEGMENTS_BETWEEN_BACKUPS = 360
DAMAGED_EVERY_S = 86400  # A full one then finds out whether the tables have been repaired.
TABLES_MAX = 5


def backup_folder(log: Settings, label: str) -> str:
    return f"database/{log['id']}/backup/db/{label}/"


def describe_stanza(repository: Repository, log: Settings, *options: str) -> Any:
    """Its status may quote any bytes of a damaged file."""
    text = repository.stanza(log, "info", "--output=json", *options).decode(errors="replace")
    return json.loads(text, strict=False)[0]


def list_backups(repository: Repository, log: Settings, *options: str) -> Any:
    stanza = describe_stanza(repository, log, *options)
    if not stanza["backup"]:
        raise Failure(f"pgBackRest lists no base backup: {stanza['status']['message']}")
    return stanza["backup"]


def relist_backups(repository: Repository, log: Settings) -> None:
    """Rebuilds pgBackRest's list from the manifests. This deletes only backups that lack theirs."""
    repository.stanza(log, "expire", "--repo1-retention-full=9999999")


def repair_pair(repository: Repository, name: str, names: set[str]) -> bool:
    """pgBackRest keeps each manifest twice. Returns whether one of the two is left."""
    pair = {name, f"{name}.copy"}
    if len(pair & names) == 1 and (stored := repository.place.get(min(pair & names))):
        repository.place.put(min(pair - names), stored)
        names.update(pair)
    return bool(pair & names)


def repair_manifests(repository: Repository, log: Settings, names: set[str]) -> bool:
    """Returns whether each backup has one. pgBackRest takes a backup without it for unfinished, and overwrites it."""
    manifests = [backup_folder(log, backup["label"]) + "backup.manifest" for backup in log["backups"]]
    return all([repair_pair(repository, name, names) for name in manifests])


def reaches_end(log: Settings, backup: Settings) -> bool:
    return not backup.get("is_lost") and first_segment_of(backup) > log.get("last_lost_segment", -1)


def due_backup(shipper: Shipper, keep_s: float, is_recheck: bool) -> str:
    """None while nothing changes. One that is not full may still send most of the data."""
    if shipper.new_backups or not shipper.is_current():
        return ""

    log = shipper.log
    if not log["backups"] or not reaches_end(log, log["backups"][-1]):
        return "full"

    last = log["backups"][-1]
    full = [backup for backup in log["backups"] if backup["type"] == "full"][-1]
    age_s = abs(time.time() - full["at"])
    if not is_clean(last):
        return "full" if is_recheck or age_s > min(DAMAGED_EVERY_S, keep_s) else ""
    if age_s > min(FULL_EVERY_S, keep_s) and end_of(log) > full["end"] + SEGMENT_BYTES:
        return "full"

    segments = shipper.sent - last["end"] // SEGMENT_BYTES
    return "incr" if segments > max(SEGMENTS_BETWEEN_BACKUPS, 4 * last["data_bytes"] // SEGMENT_BYTES) else ""


def table_of(server: Server, path: str) -> str:
    if match := re.match(r"base/(\d+)/(\d+)", path):
        with suppress(Failure):
            for database in server.databases(f"oid = {match[1]}"):
                if table := server.query(f"SELECT pg_filenode_relation(0, {match[2]})", database):
                    return f"{table} in {database}"
    return f"the file {path}"


def list_damaged_files(shipper: Shipper, label: str) -> list[str]:
    """pgBackRest has them as JSON since 2.41."""
    with suppress(Failure, KeyError):
        return list(list_backups(shipper.repository, shipper.log, f"--set={label}")[0]["error-list"])
    return ["that `memories status --verify` names"]


def describe_backup(shipper: Shipper, listed: Settings) -> Settings:
    """The members that format 1 lacks. pgBackRest only warns of a page with a wrong checksum."""
    paths = list_damaged_files(shipper, listed["label"]) if listed.get("error") else []
    names = shipper.repository.place.names(backup_folder(shipper.log, listed["label"]))
    return {"first": segment_number(listed["archive"]["start"]), "objects": sum(1 for _ in names),
            "damaged_tables": [table_of(shipper.server, path) for path in paths[:TABLES_MAX]]}


def adopt_backups(shipper: Shipper) -> None:
    unknown = {backup["label"]: backup for backup in shipper.log["backups"] if "first" not in backup}
    for listed in list_backups(shipper.repository, shipper.log) if unknown else []:
        if listed["label"] in unknown:
            unknown[listed["label"]] |= describe_backup(shipper, listed)


def take_base_backup(shipper: Shipper, kind: str) -> None:
    """An incremental one must not depend on a backup that the catalog lacks, since nothing verifies that."""
    repository, log = shipper.repository, shipper.log
    repair_manifests(repository, log, set(repository.place.names(f"database/{log['id']}/backup/db/")))
    if kind != "full" and list_backups(repository, log)[-1]["label"] != log["backups"][-1]["label"]:
        kind = "full"

    say(f"taking a base backup ({kind})")
    try:
        repository.stanza(log, "backup", f"--type={kind}", "--no-archive-check", "--no-expire-auto", "--start-fast",
                          *shipper.options)
    except ProgramFailure as failure:
        if "not later than latest" in failure.messages:  # After a wrong date, only another log can have backups.
            log.pop("identity", None)
        raise

    end = position_of(shipper.server.query("SELECT pg_current_wal_lsn()"))
    made = list_backups(repository, log)[-1]
    shipper.new_backups.append({"label": made["label"], "type": made["type"], "at": time.time(), "end": end,
                                "data_bytes": made["info"]["size"], "bytes": made["info"]["repository"]["delta"],
                                **describe_backup(shipper, made)})


# ---- Expiry. `publish` writes the catalog, which must not list what is deleted. ----

def expire_backups(repository: Repository, log: Settings, horizon: float, publish: Callable[[], object]) -> None:
    """The last clean full backup before the horizon stays, with all that follows it."""
    backups = log["backups"]
    first = 0
    for index, backup in enumerate(backups):
        if backup["at"] > horizon:
            break
        if backup["type"] == "full" and is_clean(backup):
            first = index

    drop_periods(log.get("periods", []), horizon)
    del backups[:first]
    if list_backups(repository, log)[0]["label"] >= backups[0]["label"]:
        return

    publish()
    relist_backups(repository, log)  # A kill may have left one unlisted.
    count = sum(one["type"] == "full" and one["label"] >= backups[0]["label"] for one in list_backups(repository, log))
    repository.stanza(log, "expire", f"--repo1-retention-full={count}", "--repo1-retention-history=0")


def expire_logs(repository: Repository, catalog: Settings, horizon: float, has_database: bool,
                publish: Callable[[], object]) -> None:
    """Those that have ended, once the current one has a clean backup."""
    logs = list(catalog["logs"])
    if has_database and not (logs and any(map(is_clean, logs.pop()["backups"]))):
        return

    for log in logs:
        if not log["backups"] or reach_of(log) < horizon:
            log.pop("from", None)
            log |= {"backups": [], "periods": [], "pieces": []}
            publish()
            for name in list(repository.place.names(f"database/{log['id']}/")):
                repository.place.delete(name)
            catalog["logs"].remove(log)
