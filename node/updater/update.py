"""Puts settings into force, one at a time: tree, build, files, commands, release, switch, restart."""
import errno
import os
import signal
import threading
import time
import traceback
from contextlib import suppress
from typing import Any

from .accounts import find_accounts, give_data, owners
from .files import put_files
from .gateway import end_drain, hold, prepare_certificates, prepare_control
from .jobs import check_jobs, timetable_news
from .node import (APP, DATA, GATEWAY, TREES, Refusal, digest_of, job_lock, load, remember, remove, spawn, state,
                   warnings)
from .plan import (bundles_of, check_programs, check_start, directory_of, expand, files_of, programs_of, trees_of,
                   version_of)
from .processes import (give_sockets, is_alive, is_bootstrap_at_work, offer, restart, run, running, send_signal,
                        start_database)
from .release import data_lack_release, helpers_among, run_release
from .saved_build import drop_saved_builds, pack_build, save_build
from .slots import (finish_interrupted, hand_over, has_other_routes, is_worker, overlapping, prepare_keeper,
                    start_beside, withdraw)
from .store import is_whole, pending, store_lock, sweep
from .trees import (builds_to_save, forget_removed_trees, has_tree, make_trees, note_release_number, trees_in_use,
                    trees_of_releases)

job: dict[str, Any] = {"settings": {}, "message": "", "end": threading.Event()}


def tidy() -> None:
    with store_lock, suppress(OSError):
        sweep({*state["former"], *bundles_of(state["settings"]), *version_of(job["settings"]), *trees_in_use(),
               *trees_of_releases()})


def link_app() -> None:
    directory = directory_of(state["settings"])
    with suppress(OSError):
        if directory:
            remove("app")
            os.symlink("shipping/trees/" + directory, "app")
            if os.path.exists(APP) and not os.path.islink(APP):  # from the time before the workload shipped
                os.rename(APP, APP + ".former")
            os.rename("app", APP)
        elif os.path.islink(APP):
            os.unlink(APP)


def await_bootstrap() -> None:
    """At the first boot the bootstrap starts the receiver, when it has installed the packages and made the accounts.

    At later ones systemd starts both at once, and the bootstrap may have new packages and accounts.
    """
    while state["settings"] and is_bootstrap_at_work():
        job["message"] = "the node's setup"
        time.sleep(0.2)
    find_accounts()
    give_sockets()
    prepare_control()


def without_tree(commands: list[list[str]]) -> list[list[str]]:
    return [command for command in commands if TREES not in " ".join(command)]


def run_commands(settings: Any) -> None:
    commands = expand(settings.get("commands", []), settings)
    for index, command in enumerate(commands):
        if state["done"][index:index + 1] != [command]:
            job["message"] = what = f"command {index + 1}"
            remember(done=commands[:index])  # It may undo what former ones in its place have done, also if it fails.
            try:
                run(what, command, 3600, on_note=lambda text: job.update(message=f"{what}: {text}"))
            finally:
                if owners():
                    give_data()
            remember(done=commands[:index + 1])
    if without_tree(state["done"]) != without_tree(state["done_for_all"]):
        remember(done_for_all=state["done"])


def migrate(settings: Any, occasion: Any) -> list[str]:
    """Returns the services that were started for it."""
    wanted = programs_of(settings)
    job["message"] = "the start of the database"
    start_database(wanted)
    return run_release(settings, wanted, occasion, lambda text: job.update(message=text))


def files_before_switch(settings: Any, former: Any) -> dict[str, Any]:
    """The gateway keeps its files: the programs that run may not pass the checks of new routes."""
    return {**{path: file for path, file in files_of(settings).items() if file[3] != GATEWAY},
            **{path: file for path, file in files_of(former).items() if file[3] == GATEWAY}}


def try_new_version(settings: Any, wanted: dict[str, Any]) -> bool:
    """Whether one works beside its old one now."""
    name = overlapping(settings)
    if name not in running or running[name]["stamp"] == wanted[name]["stamp"]:
        return False
    job["message"] = what = f"the new version of {name} beside the old one"
    return start_beside(settings, wanted, lambda text: job.update(message=f"{what}: {text}"))


def restart_beside(_: Any) -> dict[str, Any]:
    try:
        overlaps = start_beside(state["settings"], programs_of(state["settings"]))
    except Exception:
        withdraw()
        raise
    if overlaps:
        hand_over()
    return {"done": True, "overlapped": overlaps}


def needs_hold(name: str, settings: Any, wanted: dict[str, Any]) -> bool:
    """Requests do not wait for a worker of the service that overlaps."""
    web = overlapping(settings)
    return name == web or has_other_routes(settings) or not is_worker(wanted[name], wanted[web])


def switch(settings: Any, wanted: dict[str, Any], overlaps: bool) -> dict[str, Any]:
    """The settings are stored. A gateway holds the requests while programs are restarted."""
    link_app()
    for digest in bundles_of(settings):
        pending.pop(digest, 0)
    if overlaps:
        hand_over()
        wanted = programs_of(settings)
    outdated = offer(wanted)
    hold([name for name in outdated if name in wanted and needs_hold(name, settings, wanted)])
    try:
        put_files(files_of(settings))
    finally:
        answer = restart(outdated)
    end_drain()
    if overlaps:
        return {**answer, "restarted": [*answer["restarted"], overlapping(settings)], "overlapped": True}
    return answer


def apply(settings: Any) -> dict[str, Any]:
    former, occasion = state["settings"], settings.pop("occasion", {})
    warnings.clear()
    await_bootstrap()
    check_jobs(settings)
    prepare_certificates(settings)
    prepare_keeper(settings)
    if "build" in settings:
        job["message"] = "the build"
    make_trees(settings)
    pack_build(builds_to_save(settings))
    try:
        put_files(files_before_switch(settings, former))
        check_programs(settings, may_lack=bool(settings.get("commands")))  # A command may make it, as pip does.
        run_commands(settings)
        check_programs(settings, may_lack=False)
        started = migrate(settings, occasion)
        wanted = programs_of(settings)
        for name, program in wanted.items():
            check_start(program["command"][0], name, settings, program.get("directory", DATA))
        overlaps = try_new_version(settings, wanted)
        job["message"] = "the switch"
        save_build(builds_to_save(settings))
        note_release_number(settings, occasion)
        if settings != former:
            if version_of(settings) != version_of(former):
                run("sync", ["sync", "-f", TREES], 3600)
            remember(settings=settings, former=state["former"] if version_of(settings) == version_of(former)
                     else version_of(former))
    except Exception:
        withdraw()
        if former:
            with suppress(Exception):
                put_files(files_of(former))
        raise
    finally:
        if state["settings"]:
            drop_saved_builds(DATA, builds_to_save(state["settings"]))
    answer = switch(settings, wanted, overlaps)
    if warnings:
        answer["warnings"] = list(warnings)
    return {"done": True, **answer, "restarted": sorted({*started, *answer["restarted"]})}


def work(this: dict[str, Any], action: Any) -> None:
    """Runs in a thread of its own, and ends the hold on job_lock that put_settings has begun."""
    try:
        settings = this["settings"]
        with store_lock:
            unpacked = {digest for name, digest in trees_of(settings).items() if has_tree(name)}
            lacking = [digest for digest in bundles_of(settings) if not (digest in unpacked or is_whole(digest))]
        this["answer"] = (409, {"message": "waiting for the files that are new", "bundles": lacking}) if lacking else (
            200, action(settings))
    except Exception as error:
        this["answer"] = refusal(error)
    this.update(settings={}, ended=time.monotonic())
    this["end"].set()
    with suppress(Exception):
        remove("tree")
        if this["answer"][0] != 409:
            tidy()
            forget_removed_trees()
    job_lock.release()
    timetable_news.set()


def refusal(error: Exception) -> tuple[int, dict[str, Any]]:
    """The text of other exceptions may quote a secret."""
    if isinstance(error, Refusal):
        return error.answer
    if isinstance(error, OSError):
        return 507 if error.errno in (errno.ENOSPC, errno.EDQUOT) else 500, {"message": str(error)}
    place = traceback.extract_tb(error.__traceback__)[-1]
    return 400, {"message": f"malformed request: {type(error).__name__} in {place.name}, line {place.lineno}"}


def describe_obstacle() -> str:
    """A command goes on when its sender has given up, since a migration that is cut off may do harm."""
    child = running.get("")
    if child and is_alive(child):
        return f"waiting for {job['message']} of an earlier update; to end it, kill process {child['pid']} of the node"
    return "waiting for another update"


def put_settings(settings: Any, action: Any = apply) -> Any:
    """An answer waits ten seconds for its sender to ask again. It is given once, so that a failure can be retried."""
    global job
    key, this = digest_of([settings, action.__name__]), job
    if this.get("key") != key or time.monotonic() - 10 > this.get("ended", float("inf")):
        bundles_of(settings)
        if not job_lock.acquire(timeout=2):
            return 200, {"done": False, "message": describe_obstacle()}
        job = this = {"key": key, "settings": settings, "message": "the unpacking", "end": threading.Event()}
        spawn(work, this, action)
    if not this["end"].wait(2):
        return 200, {"done": False, "message": "running " + this["message"]}
    this["key"] = None
    return this["answer"]


def catch_up() -> None:
    """Migrates the data of an earlier version. Runs in a thread of its own, and ends the hold on job_lock."""
    try:
        await_bootstrap()
        migrate(state["settings"], {})
        offer(programs_of(state["settings"]))
    except Exception as error:
        print("the application does not start with these data:", refusal(error)[1]["message"], flush=True)
    finally:
        job_lock.release()


def resume_overlap() -> None:
    with job_lock:
        finish_interrupted()


def resume() -> None:
    """Goes on from what the disk holds. What has arrived since the last switch may not have been durable."""
    stored = load("state.json")
    state.update({"done_for_all": stored.get("done", []), **stored})
    running.update(load("running.json"))
    if "" in running:
        send_signal(running[""], signal.SIGKILL)
    for path in "incoming", "tree":
        remove(path)
    link_app()
    try:  # Whatever fails here, the receiver has to go on: new settings may be the cure.
        wanted = programs_of(state["settings"])
        offer(helpers_among(wanted) if data_lack_release(state["settings"]) else wanted)
        prepare_control()
        prepare_keeper(state["settings"])
        prepare_certificates(state["settings"])
        for path in "objects", "manifests", TREES, "incoming":
            os.makedirs(path, exist_ok=True)
        put_files(files_of(state["settings"]), not any(map(is_alive, running.values())))
    except Exception as error:
        print(refusal(error)[1]["message"], flush=True)
