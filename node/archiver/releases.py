"""A release in an archive: the header and the bundles of a backup, as one file in a snapshot.

The bundles are those that the receiver has, so an update sends nothing twice. A release waits in `queue`, by the name
of its time. The last one stays there, for a new archive. Nothing can be restored without a release, so the last one
also has a *spare* copy outside of restic's repository.
"""
import hashlib
import json
import os
import shutil
import time
from contextlib import suppress
from pathlib import Path

from postgresql.server import MIB, Settings, move_durably, say
from .programs import ProgramFailure
from .repository import Repository, require_space
from .salvage import repair_for_reading

SPARE_PIECE_BYTES = 8 * MIB


def header_of(path: Path) -> Settings:
    with open(path, "rb") as file:
        return dict(json.loads(file.readline()))


def files_of_bundle(store: Path, digest: str) -> list[Path]:
    with open(store / "manifests" / digest, "rb") as manifest:
        objects = dict.fromkeys(entry[3] for entry in map(json.loads, manifest) if len(entry) == 4)
    return [store / "manifests" / digest, *(store / "objects" / name for name in objects)]


def began_at(configuration: Path, earliest: float) -> float:
    """When the updater has migrated the data, or else has switched to the new code. earliest: when the release before
    was last known to run."""
    paths = ".memories-released", f"{configuration}/app"
    times = [os.lstat(path).st_mtime for path in paths if os.path.lexists(path)]
    return min([max(time.time(), earliest), *(one for one in times if one > earliest)])


def queue_release(queue: Path, request: Settings) -> None:
    header, configuration = request["header"], queue.parent.parent
    queue.mkdir(exist_ok=True)
    header["digest"] = hashlib.sha256(json.dumps(header, sort_keys=True).encode()).hexdigest()[:16]
    last, files = max(queue.iterdir(), default=None), []
    if last and header_of(last)["digest"] == header["digest"]:
        return last.touch()
    for digest in request["bundles"]:
        try:
            sizes = {path: path.stat().st_size for path in files_of_bundle(configuration / "shipping/private", digest)}
        except FileNotFoundError:
            say("the archive lacks files that the configuration refers to, because those files are not on the node; "
                "keep your own copy of these files")
            continue
        files += list(sizes)
        header.setdefault("bundles", []).append({"digest": digest, "manifest_bytes": next(iter(sizes.values())),
                                                 "bytes": sum(sizes.values())})
    require_space(queue, sum(bundle["bytes"] for bundle in header.get("bundles", [])), "a copy of the release")
    with open(queue.with_suffix(".tmp"), "wb") as release:
        release.write(json.dumps(header).encode() + b"\n")
        for path in files:
            with open(path, "rb") as file:
                shutil.copyfileobj(file, release)
        release.flush()
        os.fsync(release.fileno())
    earliest = max(last.stat().st_mtime, float(last.name) + 0.01) if last else time.time()
    move_durably(queue.with_suffix(".tmp"), queue / f"{began_at(configuration, earliest):.3f}")


def snapshot_release(repository: Repository, path: Path) -> str:
    with open(path, "rb") as file:
        summary = repository.snapshot("--host=releases", "--force", "--stdin", "--stdin-filename=release", stdin=file)
    return str(summary["snapshot_id"])


def send_releases(repository: Repository, queue: Path, catalog: Settings) -> None:
    """Each node of a cluster has them all."""
    paths = sorted(queue.iterdir())
    for path in paths:
        header, last = header_of(path), (catalog["releases"] or [{"at": 0, "digest": ""}])[-1]
        if header["digest"] != last["digest"] and (float(path.name) > last["at"] or path == paths[-1]):
            began = float(path.name) if float(path.name) > last["at"] else max(time.time(), last["at"])
            with repository.restic_turn:
                catalog["releases"].append({
                    "at": began, "number": header["release"], "digest": header["digest"],
                    "snapshot": snapshot_release(repository, path),
                    **{f"has_{part}": part in header["layout"] for part in ("files", "database")}})
        elif path != paths[-1]:
            path.unlink()


def queued_copies(queue: Path, release: Settings) -> list[Path]:
    """At most one."""
    return [path for path in sorted(queue.iterdir())[-1:] if header_of(path)["digest"] == release["digest"]]


def resend_release(repository: Repository, queue: Path, catalog: Settings) -> None:
    release = catalog["releases"][-1]
    for path in queued_copies(queue, release):
        with repository.restic_turn:
            release["snapshot"] = snapshot_release(repository, path)


def spare_names(catalog: Settings) -> list[str]:
    spare = catalog.get("spare", {"pieces": 0})
    return [f"spare/{spare['digest']}/{number:04}" for number in range(spare["pieces"])]


def has_spare(catalog: Settings, release: Settings) -> bool:
    return bool(catalog.get("spare", {}).get("digest") == release["digest"])


def send_spare(repository: Repository, queue: Path, catalog: Settings) -> None:
    release = catalog["releases"][-1]
    for path in [] if has_spare(catalog, release) else queued_copies(queue, release):
        with open(path, "rb") as file:
            spare = {"digest": release["digest"], "pieces": path.stat().st_size // SPARE_PIECE_BYTES + 1}
            for name in spare_names({"spare": spare}):
                repository.objects.put(name, file.read(SPARE_PIECE_BYTES))
        catalog["spare"] = spare


# ---- Reading ----

def fetch_spare(repository: Repository, catalog: Settings, path: Path) -> bool:
    with open(path, "wb") as file:
        for name in spare_names(catalog):
            if (piece := repository.objects.get(name)) is None:
                return False
            file.write(piece)
    return True


def dump_release(repository: Repository, release: Settings, path: Path) -> None:
    with open(path, "wb") as file, repository.restic_output("dump", "--no-lock", release["snapshot"], "release") as out:
        shutil.copyfileobj(out, file)


def fetch_release(repository: Repository, catalog: Settings, release: Settings, path: Path) -> None:
    if has_spare(catalog, release) and fetch_spare(repository, catalog, path):
        return
    with suppress(ProgramFailure):
        return dump_release(repository, release, path)

    repair_for_reading(repository, catalog.get("restic_keys", {}))
    dump_release(repository, release, path)
