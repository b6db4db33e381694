"""Verifies that base backups and log can be read back. base_backups.py replaces what the present depends on."""
import re
from contextlib import suppress

from postgresql.server import Failure, Settings
from .base_backups import backup_folder, list_backups, reaches_end, relist_backups, repair_manifests
from .info_files import repair_info_files
from .programs import ProgramFailure
from .repository import Repository, program_version
from .verify_objects import EVERYTHING, find_lost
from .wal import SEGMENT_BYTES, end_of, first_segment_of, segment_name, segment_number, stored_segments, time_before
from .wal import timelines_of

LABEL = r"\d{8}-\d{6}F(?:_\d{8}-\d{6}[DI])?"


def repair_backup_list(repository: Repository, log: Settings) -> None:
    """pgBackRest drops a backup from its list while the manifest is missing, and `restore` then refuses it."""
    labels = {backup["label"] for backup in log["backups"]}
    with suppress(Failure):
        labels -= {listed["label"] for listed in list_backups(repository, log)}
    if labels:
        with suppress(ProgramFailure):
            relist_backups(repository, log)


def run_verify(repository: Repository, log: Settings) -> set[str]:
    """Labels and segments. `verify` reads all content, but exits with 0 in any case, and overlooks missing segments."""
    report = repository.stanza(log, "verify", "--output=text", "--log-level-console=info").decode(errors="replace")
    invalid = {*re.findall(rf"backup: ({LABEL}), status: (?!valid)", report), *stored_segments(report.split())}
    if "No usable" in report:
        return {backup["label"] for backup in log["backups"]}
    if not invalid and "status: error" in report:
        raise Failure(f"pgbackrest verify: {' '.join(report[report.rindex('status: error'):].split())[:300]}")
    return invalid


def find_invalid(repository: Repository, log: Settings) -> list[str]:
    """`verify` also reports a failed request as damage, so only what two runs find counts."""
    invalid = run_verify(repository, log)
    if invalid - {*log.get("invalid", [])}:
        invalid &= run_verify(repository, log)
    return sorted(invalid)


def verify_content(repository: Repository, log: Settings, names: set[str]) -> list[str]:
    """`verify` gives up if the header of the first segment is unreadable. Only another log can be verified then."""
    for _ in range(2):
        try:
            return find_invalid(repository, log)
        except ProgramFailure as failure:
            if not failure.proves_damage():
                raise

    log.pop("identity", None)
    return sorted({*log.get("invalid", []), *sorted(stored_segments(names))[:1]})


def find_lost_segments(log: Settings, names: set[str]) -> list[int]:
    """A log of format 1 lacks its history of timelines, so a segment of any timeline counts there."""
    present = {*stored_segments(names)} - {*log.get("invalid", [])}
    if "history" in log:
        timelines = timelines_of(log["history"], log["timeline"])
        present = {name for name in present if name == segment_name(timelines, segment_number(name))}

    expected = range(first_segment_of(log["backups"][0]), end_of(log) // SEGMENT_BYTES)
    return sorted({*expected} - {*map(segment_number, present)})


def mark_lost_backups(log: Settings, backups: list[Settings], names: set[str]) -> None:
    is_lost = False
    for backup in backups:
        count = sum(name.startswith(backup_folder(log, backup["label"])) for name in names)
        is_incomplete = count < backup.get("objects", 1) or backup["label"] in log.get("invalid", [])
        is_lost = is_incomplete or is_lost and backup["type"] != "full"
        backup["is_lost"] = is_lost


def list_log_losses(repository: Repository, log: Settings, gaps: list[int]) -> list[Settings]:
    """A loss lasts until the next intact base backup."""
    def recovered_at(position: int) -> float:
        later = [backup for backup in log["backups"] if first_segment_of(backup) > position // SEGMENT_BYTES]
        return float(min([log["until"], *(backup["at"] for backup in later if not backup.get("is_lost"))]))

    losses = []
    if log["backups"][0]["is_lost"]:
        losses.append({"from": log["from"], "until": recovered_at(0), "text": "a base backup of the database"})
    for gap in gaps:
        if not losses or losses[-1]["until"] != recovered_at(gap):
            losses.append({"from": time_before(repository, log, gap), "until": recovered_at(gap),
                           "text": "a part of the database's write-ahead log"})
    return losses


def verify_log(repository: Repository, log: Settings, reads_content: bool) -> list[Settings]:
    """Returns its losses. The log grows meanwhile, so only what it had at first is expected."""
    expected = log | {"backups": list(log["backups"])}
    names = set(repository.place.names(f"database/{log['id']}/"))
    if not repair_info_files(repository, log):
        log.pop("identity", None)
        names = set()

    if repair_manifests(repository, expected, names):
        repair_backup_list(repository, expected)
    if names and reads_content and program_version("pgbackrest") >= (2, 39):
        log["invalid"] = expected["invalid"] = verify_content(repository, log, names)

    mark_lost_backups(log, expected["backups"], names)
    segments = find_lost_segments(expected, names)
    log["last_lost_segment"] = max(segments, default=-1)
    gaps = [number * SEGMENT_BYTES for number in segments]

    log["lost_pieces"] = sorted(find_lost(repository, f"pieces/{log['id']}/", log.get("pieces", []), EVERYTHING))
    if has_lost_piece(log):
        gaps.append(log["last"] * SEGMENT_BYTES)
    return list_log_losses(repository, log, gaps)


def has_lost_piece(log: Settings) -> bool:
    return bool({*log.get("lost_pieces", [])} & {*log.get("pieces", [])})


def verify_database(repository: Repository, catalog: Settings, reads_content: bool) -> None:
    logs = [log for log in catalog["logs"] if "from" in log]
    losses = [loss for log in logs for loss in verify_log(repository, log, reads_content)]
    catalog.setdefault("losses", {})["database"] = losses


def database_damage(catalog: Settings) -> str:
    """What keeps the present from being restored whole."""
    for log in [log for log in catalog["logs"] if log["backups"]][-1:]:
        last = log["backups"][-1]
        if tables := last.get("damaged_tables"):
            return (f"the database has pages with a wrong checksum: {', '.join(tables)}. Repair them, or restore the "
                    "latest point in time with `memories restore --at`, which starts from the last clean base backup")
        if not reaches_end(log, last) or has_lost_piece(log):
            return "a part of the database is missing; the node is uploading that part again"
    return ""
