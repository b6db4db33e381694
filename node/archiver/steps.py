"""archiver.py STEP - with a request as JSON on standard input. Lines that begin with "memories: " are warnings.

    supply     on a node: gives the service its program, its settings and the release, and waits for its next round
    release    on a node: only the release, as soon as that runs
    drain      on a node: fails unless the archive gets all that has been written
    describe   prints what the archive can restore
    open       prints the header and the bundles of a backup of a moment; "whole" has a *recipe* in place of data
    fetch      fills the working directory by such a recipe, and prints the times that it has reached
    serve      the service, which takes no request; `hold` is its child

The exit codes are those of sysexits.h; operations/archiver/step.c knows them.
"""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from math import inf
from pathlib import Path
from urllib.parse import urlsplit

from postgresql.durable import put_durably
from postgresql.server import Failure, Server, Settings, run_program, say
from .catalog import read_catalog
from .database_restore import DatabaseRestore, cluster_version
from .file_restore import FileRestore
from .files import AWAITS_RELEASE
from .keys import keys_of_environment
from .moments import as_time, data_bytes, describe_losses, last_moment, parts_at, safe_until, shown_spans, spans_of
from .outcome import Outcome
from .place import Refusal
from .places import open_place
from .programs import ProgramFailure
from .releases import fetch_release, header_of, queue_release
from .repository import Repository, require_space
from .retention import describe_shorter_keep
from .service import TICK_S, read_document, serve
from .sqlite_copy import hold_transaction
from .upkeep import damage_of
from .writers import claim

HOME = Path(os.getenv("MEMORIES_ARCHIVE", "/nonexistent")).resolve()
FIRST_ROUND_S, NEXT_ROUND_S = 120, 30


# ---- For the service ----

def older_service_awaits_database(status: Settings) -> bool:
    """The service of a release up to 1.1 reports it only in the message."""
    return "it does not run" in (status["problem"] or "")


def awaits_database(status: Settings) -> bool:
    if "awaits_database" not in status:
        return older_service_awaits_database(status)
    return bool(status["awaits_database"])


def await_round(timeout_s: float) -> str:
    """Returns what is wrong."""
    began, deadline, woken = time.time(), time.monotonic() + timeout_s, 0.0
    while time.monotonic() < deadline:
        status = read_document(HOME / "status.json")
        if status.get("at", 0) > began and not awaits_database(status) and (
                status["problem"] or "standby_at" in status or status.get("until", 0) > began):
            return str(status["problem"] or "")
        if time.monotonic() > woken + 3:
            woken = time.monotonic()
            (HOME / "wake").touch()
        time.sleep(TICK_S)
    return "the archiver's backup is still in progress, or the bucket is slow; see `memories status` for details"


def await_settings(is_new: bool, takes_over: bool) -> str:
    """Returns what is wrong with the first round that has them."""
    previous_problem = read_document(HOME / "status.json").get("problem")
    if not is_new and not takes_over:
        return await_round(5 if previous_problem else NEXT_ROUND_S)

    problem = await_round(FIRST_ROUND_S)
    if takes_over and problem == previous_problem:  # the service may have reported it before its restart
        return await_round(FIRST_ROUND_S)
    return problem


def require_takeover(repository: Repository, settings: Settings, problem: str) -> None:
    """A request that has failed must not take effect later."""
    with suppress(Failure):
        if settings["takeover"] in read_catalog(repository).get("takeovers", []):
            return

    del settings["takeover"]
    put_durably(HOME / "settings.json", json.dumps(settings | {"stays_copy": True}))
    raise Failure(f"the archive was not taken over: {problem}")


def warn_of_shorter_keep(repository: Repository) -> None:
    """The status's notice may have other subjects too, and a standby has none."""
    if read_document(HOME / "status.json").get("notice"):
        with suppress(Failure):
            for notice in describe_shorter_keep(read_catalog(repository)):
                say(f"the archive at {repository.address}: {notice}")


def install_service(program: str, settings: Settings) -> None:
    """Either file restarts the service, which misses a program that arrives while it starts. So the program goes first,
    except to a service that has no settings yet."""
    files = [("archiver.py", program), ("settings.json", json.dumps(settings))]
    if not (HOME / "settings.json").exists():
        files.reverse()

    for name, content in files:
        put_durably(HOME / name, content)


def supply(repository: Repository, request: Settings) -> None:
    """Settings that can't work don't replace those that do. A node with files of its own is a writer of its own."""
    former = read_document(HOME / "settings.json")
    settings = {**request["settings"], **{name: request[name] for name in ("access", "as_root", "has_accounts")},
                **{name: request["header"][name] for name in ("deployment_id", "name", "topology", "layout")}}
    writer = os.urandom(8).hex() if "files" in settings["layout"] else settings["deployment_id"]
    settings |= {"writer": former.get("writer", writer), "origin": request.get("origin") or former.get("origin")}
    settings["previous_keep_s"] = former.get("keep_s")
    is_new = settings["access"] != former.get("access")
    takes_over = "takeover" in settings
    if repository.place.is_directory and Path(repository.place.path).resolve().is_relative_to(Path.cwd()):
        raise Refusal(os.EX_DATAERR, "the archive can't be located inside the data directory that it backs up")
    if (is_new or takes_over) and request["is_strict"]:
        claim(read_catalog(repository), settings)
    if is_new and request["is_strict"]:
        repository.create_files()
    HOME.mkdir(exist_ok=True)
    queue_release(HOME / "releases", request)
    (HOME / "had-data").unlink(missing_ok=True)
    install_service(request["program"], settings)
    subprocess.call(["sync", HOME, HOME.parent])  # for the new directories, and the removal

    problem = await_settings(is_new, takes_over)
    if problem and takes_over and request["is_strict"]:
        require_takeover(repository, settings, problem)
    if problem:
        say(f"the archive at {repository.address}: {problem}")
    elif (takes_over or is_new and request["origin"]) and (HOME / "claimed").exists():
        say(f"from now on, only this deployment can write to the archive at {repository.address}")

    # Otherwise the core knows the previous `keep`, and has warned.
    if takes_over or settings["access"]["to"] != former.get("access", {}).get("to"):
        warn_of_shorter_keep(repository)


def note_release(repository: Repository, request: Settings) -> None:
    if HOME.exists():
        queue_release(HOME / "releases", request)
        (HOME / "wake").touch()


def drain(repository: Repository, request: Settings) -> None:
    began = time.time()
    problem = await_round(NEXT_ROUND_S) if HOME.exists() else "the node has no archive settings"
    status = read_document(HOME / "status.json")
    if status.get("fault"):
        raise Refusal(os.EX_DATAERR, status["fault"])

    until = status.get("until", 0)
    if problem and until < began:
        lack = f"the data written after {as_time(until)}" if until else "the current data"
        raise Refusal(os.EX_DATAERR, f"the archive lacks {lack}: {problem}")


# ---- For restores ----

def require_catalog(repository: Repository) -> Settings:
    if not (catalog := read_catalog(repository)):
        raise Refusal(os.EX_NOINPUT, f"there is no archive at {repository.address}")
    return catalog


def describe(repository: Repository, request: Settings) -> None:
    catalog = require_catalog(repository)
    damage = damage_of(catalog) + describe_losses(catalog)
    print(json.dumps({
        "address": repository.address, **{name: catalog[name] for name in ("deployment_id", "name", "topology")},
        "spans": shown_spans(catalog), **({"damage": damage} if damage else {}),
        "base_backups": [{"at": as_time(one["at"]), "type": one["type"].replace("incr", "incremental"),
                          "bytes": one["bytes"]} for log in catalog["logs"] for one in log["backups"]],
        "releases": [{"at": as_time(one["at"]), "number": one["number"]} for one in catalog["releases"]],
        "data_bytes": data_bytes(parts_at(catalog, last_moment(catalog))) if spans_of(catalog) else 0}))


def await_moment(repository: Repository, moment: float) -> Settings:
    """That of a mistake which was just made may still be on its way."""
    catalog, began = require_catalog(repository), time.time()
    while safe_until(catalog) < moment and not catalog["is_stopped"] and \
            time.time() < min(began + FIRST_ROUND_S, catalog["seen"] + NEXT_ROUND_S + 2 * catalog["every_s"]):
        if HOME.exists():
            (HOME / "wake").touch()
        time.sleep(1)
        catalog = require_catalog(repository)
    return catalog


def fetch_releases(repository: Repository, catalog: Settings, wanted: Settings, outcome: Outcome) -> tuple[Path, Path]:
    """The files of that release and of the last one, which also stands in for a lost one."""
    last, earlier = repository.scratch / "last-release", repository.scratch / "earlier-release"
    fetch_release(repository, catalog, catalog["releases"][-1], last)
    if wanted == catalog["releases"][-1]:
        return last, last

    try:
        fetch_release(repository, catalog, wanted, earlier)
    except ProgramFailure as failure:
        outcome.lacks([f"application release {wanted['number']} is unreadable in the archive, so the latest release "
                       f"must be used instead ({failure})"])
        return last, last
    return earlier, last


def open_moment(repository: Repository, request: Settings) -> None:
    """Keys may have been replaced since, so the last ones count. A node never gets those of the environment."""
    moment = request.get("at_us", 0) / 1e6
    outcome = Outcome(request.get("is_partial", False))
    catalog = await_moment(repository, moment)
    recipe = parts_at(catalog, moment or last_moment(catalog))
    release, last_release = fetch_releases(repository, catalog, recipe["release"], outcome)
    header, last = header_of(release), header_of(last_release)

    for begin, end in [*recipe["files"].get("gaps", []), (recipe["files"]["until"], inf)] if recipe["files"] else []:
        if begin + 1 < recipe["moment"] < end:
            say(f"no files were archived for a while, so the restored files may be as they were at {as_time(begin)}")
    archive, secrets = last["whole"]["config"]["backup"]["archive"], last["whole"].get("secrets") or {}
    header["whole"]["config"]["backup"]["archive"] = archive
    header["whole"]["secrets"] = (header["whole"].get("secrets") or {}) | {
        name: value for name, value in secrets.items() if f"secret:{name.partition('/')[0]}" in archive.values()}
    header["whole"]["archive"] = recipe | {
        "access": last["whole"]["archive"] | request["access"], "written_to": archive["to"], "is_last": not moment,
        "layout": header.pop("layout"), "restic_keys": catalog.get("restic_keys", {}),
        "is_partial": outcome.is_partial, "missing": outcome.missing}
    header["archive_origin"] = {"writer": catalog["writer"], "seen": catalog["seen"]}
    print(json.dumps(header | {"created_at": as_time(recipe["moment"]), "archive": repository.address}), flush=True)
    with open(release, "rb") as file:
        file.readline()
        shutil.copyfileobj(file, sys.stdout.buffer)


def require_postgresql(recipe: Settings) -> None:
    version = recipe["log"]["version"]
    try:
        Server(Path("/nonexistent"), 0, "", {"version": version}).programs()
    except Failure:
        raise Failure(f"only PostgreSQL {version} can replay this write-ahead log, and that version is not installed "
                      "on the node. Restore on the system that wrote the archive, or install that version with a "
                      f"pgBackRest that supports it. For a cluster: --set postgres.version={version} --set "
                      "postgres.repository=pgdg")

    if "seed" in recipe["layout"]["database"] and cluster_version(recipe) < version:
        raise Failure(f"the data at that point in time requires a cluster of PostgreSQL {version}: memories deploy "
                      f"--from ADDRESS --at TIME --name NEW --set postgres.version={version}")


def fetch(repository: Repository, recipe: Settings) -> None:
    if recipe["log"]:
        require_postgresql(recipe)
    require_space(Path(), data_bytes(recipe) * (1 if recipe["files"] else 2), "the restored data")

    outcome = Outcome(recipe.get("is_partial", False))
    outcome.lacks(recipe.get("missing", []))
    if recipe["files"]:
        FileRestore(repository, recipe, outcome).run()
    if recipe["log"]:
        DatabaseRestore(repository, recipe, outcome).run()
    if recipe.get("awaits_release"):
        Path(AWAITS_RELEASE).touch()
    print(json.dumps(outcome.report()))


def choose_access(access: Settings) -> Settings:
    """A fetch may have keys and a role. Archived keys may be revoked, and the role may be for another bucket."""
    if "keys" in access and "role" in access:
        with_keys = {name: value for name, value in access.items() if name != "role"}
        with suppress(Failure):
            if any(open_place(with_keys).names("catalog/")):
                return with_keys
    return dict(access)


def take_step(step: str, request: Settings) -> None:
    """A share may be mounted elsewhere on the node than where its archive was opened."""
    if not urlsplit(request["access"]["to"]).scheme:
        request["access"]["to"] = os.path.abspath(request["access"]["to"])
    access = choose_access(request["access"])
    if step == "fetch" and access["to"].startswith("/") and not os.path.isdir(access["to"]):
        access["to"] = request["written_to"]
    if step in ("describe", "open") and "keys" not in access:
        access["keys"] = keys_of_environment(access["to"])
    with tempfile.TemporaryDirectory(prefix="memories-archive-") as scratch:
        steps = {"supply": supply, "release": note_release, "drain": drain, "describe": describe,
                 "open": open_moment, "fetch": fetch}
        steps[step](Repository(access, Path(scratch)), request)


def main(step: str, *arguments: str) -> None:
    if step == "serve":
        return serve(HOME)
    if step == "hold":
        return hold_transaction(*arguments)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
    try:
        take_step(step, json.load(sys.stdin))
    except Refusal as refusal:
        print(f"memories: {refusal}", file=sys.stderr)
        sys.exit(refusal.code)
    except subprocess.CalledProcessError as error:
        raise Failure(f"{error.cmd[0]} failed; the lines above show why")


if __name__ == "__main__":
    run_program(main, *sys.argv[1:])
