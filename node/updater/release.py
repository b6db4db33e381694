"""Runs the release command where its effects are missing.

They lie in two places that change apart from each other: in the data, which a restore exchanges, and on the node, as in
the version's tree. So each of them has its own list of the releases that have run, the oldest first.
"""
from __future__ import annotations

import io
import os
import re
import time
from contextlib import suppress
from dataclasses import replace

from .base import Refusal, Tell, require
from .commands import OutOfMemory, run
from .executables import check_start
from .files import open_among_data, write_among_data
from .launchers import offer, restart
from .layout import DATABASE, GATEWAY, Layout
from .node import Node
from .processes import Program
from .programs import as_command
from .settings import Occasion, Release, Service, Settings
from .trees import note_tree, tree_of

RELEASED = ".memories-released"
AWAITS_RELEASE = "/.memories-awaits-release"  # among data from an archive, whose own release is about to come
RELEASED_MAX = 1000
JOBS_WAIT_S = 240
DATABASE_VARIABLE = re.compile(
    r"(?i)DATABASE|DATASOURCE|CONNECTION_?STR|(^|_)DB|^PG(HOST|PORT)|POSTGRES|MARIADB|MONGO|SQL")
NO_PLACE_VARIABLE = re.compile(r"(?i)PASS|PWD|SECRET|TOKEN|POOL|TIMEOUT|LOG|DEBUG|SSL")
DATABASE_URL = re.compile(r"(?i)(postgres|mariadb|mongodb|jdbc|\w*sql)[\w+]*:|.*\.(db|sqlite3?)$")


def read_released(layout: Layout) -> list[str] | None:
    """None if the data do not tell."""
    with suppress(OSError), open_among_data(layout, RELEASED) as file:
        return re.findall("[0-9a-f]{64}", file.read(65 * RELEASED_MAX).decode(errors="replace"))
    return None


def write_released(node: Node, keys: list[str]) -> bool:
    """Returns False for an empty directory, which stays so: it has no schema, and initdb refuses any other."""
    has_data, keys = bool(set(os.listdir(node.layout.data)) - {"lost+found"}), keys[-RELEASED_MAX:]
    if has_data and read_released(node.layout) != keys:
        write_among_data(node, RELEASED, io.BytesIO("".join(key + "\n" for key in keys).encode()))
    return has_data


def data_await_release(node: Node) -> bool:
    return os.path.lexists(node.layout.data + AWAITS_RELEASE)


def data_lack_release(node: Node) -> bool:
    """Whether the data are older than the settings that are in force."""
    key, in_data = node.state.settings.release_key, read_released(node.layout)
    return bool(key) and in_data is not None and key not in in_data and not data_await_release(node)


def helpers_among(wanted: dict[str, Program]) -> dict[str, Program]:
    """The programs that do not belong to a version, such as a database."""
    return {name: program for name, program in wanted.items() if not program.tree}


def start_helpers(node: Node, wanted: dict[str, Program]) -> list[str]:
    offered = node.processes.programs
    early = {name: program for name, program in helpers_among(wanted).items() if name not in (GATEWAY, *offered)}
    outdated = offer(node, {**offered, **early})
    return restart(node, {name: outdated[name] for name in early if name in outdated})[0]


def list_tree(settings: Settings) -> set[int]:
    """A number for each file of the application, which changes with it. Python's caches come back by themselves."""
    found: set[int] = set()
    for parent, directories, files in os.walk(settings.tree) if settings.tree_name else []:
        directories[:] = set(directories) - {"__pycache__"}
        found.update(hash((parent, name)) for name in directories)
        for name in files:
            with suppress(OSError):
                info = os.lstat(f"{parent}/{name}")
                found.add(hash((parent, name, info.st_mode, info.st_size, info.st_mtime_ns)))
    return found


def await_jobs(node: Node, timeout_s: float, tell: Tell) -> None:
    """A migration that waits for a job's locks in the database holds up all queries behind it."""
    deadline = time.monotonic() + timeout_s
    for runner in node.processes.alive():
        while runner.job and runner.is_alive():
            remedy = f"to stop the job, kill process {runner.pid} on the node"
            require(time.monotonic() < deadline, f"the release command has waited {timeout_s} s for job "
                                                 f"{runner.job}; try again when the job has finished; {remedy}")
            tell(f"job {runner.job}, for which the release command waits; {remedy}")
            time.sleep(0.1)


def execute_release(node: Node, settings: Settings, release: Release, helpers_since: float | None) -> None:
    """The command is tried again while the helpers are young: a database may not answer yet."""
    service = release.service or next(iter(node.layout.users))
    require(service in node.layout.users, f"the node has no service {service}")
    directory = settings.tree if settings.tree_name and os.path.isdir(settings.tree) else node.layout.data

    own = Service(service, [], release.environment, container=settings.containers.get(service))
    program = as_command(node, settings, own, release.command)
    check_start(node, settings, program, "release", directory)

    while True:
        try:
            return run(node, "the release command", program.entry + release.command, release.timeout_s, directory,
                       program.variables, "" if program.entry else service, ends_group=True)
        except OutOfMemory:
            raise
        except Refusal:
            if helpers_since is None or time.monotonic() > helpers_since + release.start_period_s:
                raise
            time.sleep(0.5)


def may_be_ahead(node: Node, settings: Settings, in_data: list[str] | None, occasion: Occasion) -> bool:
    """Whether the data have worked with this version or a later one. Tools like Alembic fail at a later schema."""
    key, on_node = settings.release_key, node.state.released
    if in_data is None and occasion.restored_bundles is not None:
        return set(settings.bundles) <= set(occasion.restored_bundles)
    if in_data is None:
        return key in on_node
    return key in in_data or key in on_node and not set(in_data).isdisjoint(on_node[on_node.index(key):])


def note_release(node: Node, settings: Settings, in_data: list[str], is_treeless: bool) -> None:
    key = settings.release_key
    if key == node.state.settings.release_key and any(process.tree for process in node.processes.alive()):
        with node.changing() as state:
            state.migrations += 1
    with node.recording_done() as state:
        state.data_tell = write_released(node, list(dict.fromkeys([*in_data, key])))
        state.released = list(dict.fromkeys([*state.released, key]))[-RELEASED_MAX:]
        state.treeless = [*state.treeless, key][-RELEASED_MAX:] if is_treeless else state.treeless
    note_tree(node, settings, replace(tree_of(node, settings), is_bare=False))


def key_without_gateway(settings: Settings) -> str:
    """The release key covers all shipped bundles, but another version of the gateway needs no migration."""
    program = settings.services[GATEWAY].command[0] if GATEWAY in settings.services else ""
    return replace(settings, files=[file for file in settings.files if file.path != program]).release_key


def changes_only_gateway(current: Settings, settings: Settings) -> bool:
    return current.release_key != settings.release_key and key_without_gateway(current) == key_without_gateway(settings)


def without_password(value: str) -> str:
    return re.sub(r"(?i)password=[^&; ]*", "", re.sub(r"(://[^/:@]*):[^@]*@", r"\1@", value))


def database_variables(release: Release) -> dict[str, str]:
    """Those that seem to say which database is used. A swarm has the same rules in services/release_history.c."""
    return {name: without_password(value) for name, value in release.environment.items()
            if DATABASE_URL.match(value) or DATABASE_VARIABLE.search(name) and not NO_PLACE_VARIABLE.search(name)}


def name_other_database(current: Settings, release: Release) -> str:
    """The changed variables that may lead to another database; or empty."""
    before, after = database_variables(current.release or release), database_variables(release)
    return ", ".join(sorted({name for name, _ in before.items() ^ after.items()}))


def run_release(node: Node, settings: Settings, wanted: dict[str, Program], occasion: Occasion,
                tell: Tell) -> list[str]:
    """Returns the services that were started for the command."""
    if not (release := settings.release):
        return []
    key, told, state = settings.release_key, read_released(node.layout), node.state
    are_exchanged = state.data_tell or occasion.restored_bundles is not None
    in_data = told if told is not None else [] if are_exchanged else state.released
    is_bare = tree_of(node, settings).is_bare and key not in state.treeless
    comes_back = settings.repeat_release and occasion.is_update and key != state.settings.release_key
    moved = name_other_database(state.settings, release) if occasion.is_update else ""
    runs_for_move = bool(moved) and settings.repeat_release
    if key in in_data and key in state.released and not is_bare and not comes_back and not runs_for_move:
        if moved:
            node.warn(f"{moved} may now point to another database, but the `release` command has not run again; run "
                      "it with `memories run`")
        with node.changing() as changed:
            changed.data_tell = write_released(node, in_data)
        return []

    current_key = state.settings.release_key
    has_run = current_key in in_data and current_key in state.released and not is_bare
    if has_run and not moved and changes_only_gateway(state.settings, settings):
        note_release(node, settings, in_data, current_key in state.treeless)
        return []

    await_jobs(node, min(JOBS_WAIT_S, release.timeout_s), tell)
    tell("the release command")
    started, before = start_helpers(node, wanted), list_tree(settings)
    has_helpers, has_succeeded = set(helpers_among(wanted)) - {GATEWAY, DATABASE}, False
    try:
        execute_release(node, settings, release, (time.monotonic() if started else node.began) if has_helpers else None)
        has_succeeded = True
    except Refusal as failure:
        if moved or not may_be_ahead(node, settings, told, occasion):
            raise
        node.warn(failure.message + "; continuing, because this version or a later one has already run successfully "
                                    "with this data. The command's output is in the log of memories-receiver")
    finally:
        if (after := list_tree(settings)) != before:
            note_tree(node, settings, replace(tree_of(node, settings), has_more=True, is_rewritten=not before <= after))
    note_release(node, settings, in_data, is_bare and has_succeeded and not tree_of(node, settings).has_more)
    return started
