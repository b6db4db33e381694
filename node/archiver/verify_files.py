"""Verifies that the files and releases can be read back, and has what is lost sent again.

New damage sets "resend" in the catalog. What is still missing after that transfer is gone for good: it becomes a
*loss* of the moments concerned, and is remembered by a digest, so that it is not taken for new damage again.
"""
import hashlib
import os
import re
import shutil
import time
from typing import NamedTuple

from postgresql.server import Settings, say
from .changes import change_names
from .programs import ProgramFailure
from .releases import spare_names
from .repository import Repository
from .salvage import check_restic, find_lost_files, has_rotten_listing, read_restic_keys, rebuild_index
from .salvage import repair_restic_keys
from .snapshots import file_snapshots, listed_snapshot_ids
from .verify_objects import NO_CONTENT, Share, find_lost, set_damaged_aside

IDS_MAX = 100  # restic reports each one for each snapshot
NAMES_MAX = 3
LOSSES_MAX = 20
UNNAMED = "some files, or may do so"


class Findings(NamedTuple):
    ids: set[str]  # as from check_restic
    snapshots: set[str]
    changes: set[str]

    def names(self) -> set[str]:
        return self.ids | self.snapshots | self.changes

    def digest(self) -> str:
        names = sorted(self.names())
        return hashlib.sha256(" ".join(names).encode()).hexdigest()[:16] if names else ""


def note_repair(catalog: Settings, what: str) -> None:
    say(f"{what} were lost or damaged, and are repaired")
    catalog["repaired"] = {"at": time.time(), "what": what}


def verify_spares(repository: Repository, catalog: Settings, share: Share) -> None:
    if repair_restic_keys(repository, catalog.get("restic_keys", {})):
        note_repair(catalog, "restic's keys")
    catalog["restic_keys"] = read_restic_keys(repository)

    if find_lost(repository, "spare/", spare_names(catalog), share):
        del catalog["spare"]
        note_repair(catalog, "pieces of a release's spare copy")


def restic_objects(repository: Repository, kinds: str) -> list[str]:
    names = (name for kind in kinds.split() for name in repository.place.names(f"files/{kind}/"))
    return [name for name in names if re.search(r"/[0-9a-f]{64}$", name)]


def check_and_rebuild(repository: Repository, catalog: Settings) -> set[str]:
    try:
        if not check_restic(repository):
            return set()
    except ProgramFailure as failure:  # A damaged index, snapshot or cache stops restic altogether.
        shutil.rmtree(repository.scratch / "cache", ignore_errors=True)
        kinds = "index snapshots data" if has_rotten_listing(failure) else "index snapshots"
        if not set_damaged_aside(repository, restic_objects(repository, kinds)):
            raise

    rebuild_index(repository)
    if not (ids := check_restic(repository)):
        note_repair(catalog, "parts of restic's index")
    return ids


def inspect_files(repository: Repository, catalog: Settings, share: Share) -> Findings:
    expected_snapshots = listed_snapshot_ids(catalog)
    expected_changes = [name for snapshot in file_snapshots(catalog) for name in change_names(snapshot)]

    names = restic_objects(repository, "data index snapshots")
    intact = set(names) - set_damaged_aside(repository, filter(share.has, names))
    present = {os.path.basename(name)[:8] for name in intact if name.startswith("files/snapshots/")}
    return Findings(check_and_rebuild(repository, catalog), expected_snapshots - present,
                    find_lost(repository, "changes/", expected_changes, share))


def describe_findings(repository: Repository, catalog: Settings, findings: Findings, *options: str) -> dict[str, str]:
    """By the id of a snapshot: what it lacks. restic does not tell which snapshots have a lost directory."""
    paths: dict[str, set[str]] = {}
    for file in find_lost_files(repository, findings.ids, *options) if len(findings.ids) <= IDS_MAX else []:
        paths.setdefault(file["snapshot"][:8], set()).add(os.path.basename(file["path"]))

    texts = {name.split("/")[1]: "some changes of files" for name in findings.changes}
    if findings.ids and not paths:
        texts |= {snapshot["id"]: UNNAMED for snapshot in file_snapshots(catalog)[:-1]}
    for snapshot_id, names in paths.items():
        more = f" and {len(names) - NAMES_MAX} more files" if len(names) > NAMES_MAX else ""
        texts[snapshot_id] = ", ".join(sorted(names)[:NAMES_MAX]) + more
    return texts | dict.fromkeys(findings.snapshots, "a snapshot of the files")


def list_file_losses(catalog: Settings, texts: dict[str, str]) -> list[Settings]:
    losses: list[Settings] = []
    snapshots = file_snapshots(catalog)
    for snapshot, successor in zip(snapshots, snapshots[1:]):
        if not (text := texts.get(snapshot["id"])):
            continue
        if losses and (losses[-1]["text"] == text and losses[-1]["until"] >= snapshot["at"] or losses[LOSSES_MAX:]):
            losses[-1]["until"] = successor["ended"]
        else:
            losses.append({"from": snapshot["at"], "until": successor["ended"], "text": text})

    for release, successor in zip(catalog["releases"], catalog["releases"][1:]):
        if release["snapshot"][:8] in texts:
            losses.append({"from": release["at"], "until": successor["at"], "text": f"release {release['number']}"})
    return losses


def request_resend(catalog: Settings, texts: dict[str, str]) -> None:
    what = [text for text in texts.values() if text != UNNAMED] or ["some files"]
    catalog |= {"resend": True, "files_damage": f"the archive has lost {what[-1]}; the node is uploading its files "
                                                "again"}
    say(f"the archive is damaged: {catalog['files_damage']}")


def verify_files(repository: Repository, catalog: Settings, share: Share) -> Findings:
    verify_spares(repository, catalog, share)
    findings = inspect_files(repository, catalog, share)
    was_resent = "resend" in catalog
    if findings.digest() == catalog.get("known_damage", "") and not was_resent:
        return findings

    latest = {catalog["releases"][-1]["snapshot"][:8], *(snapshot["id"] for snapshot in file_snapshots(catalog)[-1:])}
    searched = [] if was_resent else [f"--snapshot={one}" for one in latest]
    texts = describe_findings(repository, catalog, findings, *searched)
    if findings.names() and (not was_resent or latest & texts.keys()):
        request_resend(catalog, texts)
        return findings

    catalog.setdefault("losses", {})["files"] = list_file_losses(catalog, texts)
    catalog["known_damage"] = findings.digest()
    catalog.pop("resend", None)
    if catalog.pop("files_damage", None) and not texts:
        note_repair(catalog, "some files")
    return findings


def recount_known_damage(repository: Repository, catalog: Settings, known: Findings) -> Findings:
    """After an expiry, which may have removed some."""
    findings = inspect_files(repository, catalog, NO_CONTENT) if known.names() else known
    if findings.names() <= known.names():
        catalog["known_damage"] = findings.digest()
    return findings
