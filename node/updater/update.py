"""Puts settings into force: tree, build, files, commands, release, switch, restart."""
from __future__ import annotations

import json
import os
import pkgutil
import subprocess
import time
from contextlib import ExitStack, suppress
from dataclasses import replace

from .base import Refusal, Tell, remove, try_to_write
from .commands import run
from .container_data import warn_of_container_data
from .database import relay_port
from .engine_image import provide_images
from .entering import check_volumes, keys_of
from .executables import check_programs, check_start
from .files import put_files
from .gateway import end_drain, hold, hold_during, prepare_certificates, prepare_control
from .image import fetch_images
from .kept import can_scan, end_adoption, finish_switch, prepare_kept, refuse_stale_copies, refuse_to_leave_behind
from .kept_list import refresh_list, warn_of_losses
from .launchers import end_suspension, give_sockets, offer, restart, restart_cache, start_database, suspend
from .layout import CACHE, DATABASE, GATEWAY, Layout
from .node import Node
from .overlap import Versions, needs_hold
from .passwords import Passwords, choose_passwords, current_passwords, store_passwords
from .processes import Program
from .programs import PlannedFile, files_of, programs_of
from .recovery import with_unmarked_pins
from .release import AWAITS_RELEASE, JOBS_WAIT_S, await_jobs, run_release
from .routes import changes_only_maintenance_page
from .saved_build import drop_saved_builds, pack_build, save_build
from .settings import Occasion, Settings, parse_settings
from .timetable import check_jobs
from .tools import save_choices
from .trees import builds_to_save, make_trees, note_release_number, note_tree, system_for, tree_of

COMMAND_TIMEOUT_S = 3600
ROTATING = "rotating"  # This file exists while the servers may have passwords that are not stored.


def link_app(node: Node) -> None:
    app, name = node.layout.app, node.state.settings.tree_name
    try_to_write("built-for", tree_of(node, node.state.settings).system.encode())
    with suppress(OSError):
        if name:
            remove("app")
            os.symlink("shipping/trees/" + name, "app")
            if os.path.exists(app) and not os.path.islink(app):  # from the time before the workload shipped
                os.rename(app, app + ".former")
            os.rename("app", app)
        elif os.path.islink(app):
            os.unlink(app)


def is_bootstrap_at_work(layout: Layout) -> bool:
    return layout.has_systemd and subprocess.run(["systemctl", "is-active", layout.unit("bootstrap")],
                                                 stdout=subprocess.PIPE).stdout == b"activating\n"


def without_tree(layout: Layout, commands: list[list[str]]) -> list[list[str]]:
    return [command for command in commands if layout.trees not in " ".join(command)]


def executables_of(settings: Settings) -> set[str]:
    return {os.path.normpath(service.command[0]) for service in settings.services.values()}


def access_to(server: Program) -> object:
    """What the clients of the cache or the database have to know."""
    if server.name == CACHE:
        return server.environment
    return relay_port(server), json.loads(server.environment.get("MEMORIES_POSTGRES", "{}")).get("tcp_url")


def undo_interrupted_rotation(node: Node) -> None:
    """At the receiver's start: gives the cache and the database the stored passwords."""
    with node.update_lock, suppress(Refusal):
        if os.path.exists(ROTATING):
            restart_cache(node, node.processes.programs)
            start_database(node, node.processes.programs)
            remove(ROTATING)


class Update:
    """The caller of apply, build_ahead, restart_beside and catch_up holds update_lock."""

    def __init__(self, node: Node, versions: Versions, settings: Settings, occasion: Occasion) -> None:
        self.node, self.versions, self.settings, self.occasion = node, versions, settings, occasion
        self.step = "the unpacking"  # what is running, for the sender
        self.system = system_for(settings)
        self.until_switched = ExitStack()  # ends after the switch, or when a failure has been undone
        self.holds_requests = False  # until then
        self.has_moved_database = False
        self.passwords: Passwords = {}  # those in `settings`, once `apply` has chosen them

    def begin(self, step: str) -> Tell:
        """Returns a function that adds a note to the step."""
        def add_note(text: str) -> None:
            self.step = f"{step}: {text}"

        self.step = step
        return add_note

    def await_bootstrap(self) -> None:
        """At the first boot the bootstrap starts the receiver, when packages and accounts are there.

        At later ones systemd starts both at once, and the bootstrap may have new packages and accounts.
        """
        while self.node.state.settings and is_bootstrap_at_work(self.node.layout):
            self.begin("the node's setup")
            time.sleep(0.2)
        self.node.accounts.look_up()
        give_sockets(self.node)
        prepare_control(self.node)

    def build(self) -> None:
        if self.settings.engine:
            return provide_images(self.node, self.settings, self.system, self.occasion, self.begin("the build"))

        if self.settings.build:
            self.begin("the build")
        refuse_to_leave_behind(self.node, self.settings, self.occasion)
        make_trees(self.node, self.settings, self.system, self.occasion)
        check_volumes(self.settings)

        if self.settings.ready_images:
            self.begin("the download of images")
            with self.node.build_report.timing():
                fetch_images(self.node, self.settings, self.occasion.tools)

    def run_commands(self) -> None:
        node, commands = self.node, self.settings.commands
        as_root = (pkgutil.get_data(__package__, "as_root.sh") or b"").decode()
        guard = ["sh", "-c", as_root, "memories"] if node.accounts.owners and self.settings.isolate_root else []
        for index, command in enumerate(commands):
            if node.state.done[index:index + 1] == [command]:
                continue
            what = f"command {index + 1}"
            with node.changing() as state:  # The command may undo what former ones have done, also if it fails.
                state.done = commands[:index]
            try:
                run(node, what, guard + command, COMMAND_TIMEOUT_S, tell=self.begin(what))
            finally:
                if node.accounts.owners:
                    node.accounts.give_data()
            with node.recording_done() as state:
                state.done = commands[:index + 1]
        with node.changing() as state:
            if without_tree(node.layout, state.done) != without_tree(node.layout, state.done_for_all):
                state.done_for_all = state.done

    def has_to_stay(self, program: Program) -> bool:
        """`release` may need a helper, and a new version is tried beside the old one."""
        is_helper = self.settings.release and not program.tree
        return bool(is_helper or program.ports and not self.has_moved_database)

    def change_servers(self, wanted: dict[str, Program]) -> None:
        """Prepares the database and the cache for `release` and the new version. Requests wait while these restart.

        If the running programs lose their access, requests wait until the switch, and the programs are stopped first.
        """
        node, offered = self.node, self.node.processes.programs
        changed = {name for name in (DATABASE, CACHE)
                   if name in offered and name in wanted and offered[name].stamp != wanted[name].stamp}
        if not changed and changes_only_maintenance_page(node.state.settings, self.settings):
            return  # The page is needed most when the database does not respond.

        locked = {name for name in changed if access_to(offered[name]) != access_to(wanted[name])}
        clients = [name for name in offered if name not in (DATABASE, CACHE, GATEWAY)]
        if locked:
            with suppress(Refusal):
                await_jobs(node, JOBS_WAIT_S, lambda _: self.begin("a job")("the command needs the database or the "
                                                                            "cache"))

        self.begin("the start of the database")
        with ExitStack() as until_started:
            self.holds_requests = bool(locked)
            if locked or DATABASE in changed:
                hold_during(node, clients, self.until_switched if locked else until_started)

            if locked:
                self.has_moved_database = (DATABASE in locked and
                                           relay_port(offered[DATABASE]) != relay_port(wanted[DATABASE]))
                self.until_switched.callback(end_suspension, node)
                suspend(node, [name for name in clients if not self.has_to_stay(offered[name])])

            start_database(node, wanted)
            if CACHE in locked:  # Any other change of it can wait for the switch.
                restart_cache(node, wanted)

    def migrate(self) -> list[str]:
        """Returns the services that were started for the release command."""
        def tell(step: str) -> None:
            self.step = step

        wanted = programs_of(self.node, self.settings)
        self.change_servers(wanted)
        return run_release(self.node, self.settings, wanted, self.occasion, tell)

    def files_before_switch(self) -> dict[str, PlannedFile]:
        """The gateway keeps its files: the programs that run may not pass the checks of new routes.

        A program that gets another path keeps its former one: until the switch, it is started from there.
        """
        new, former = files_of(self.node, self.settings), files_of(self.node, self.node.state.settings)
        retired = executables_of(self.node.state.settings) - executables_of(self.settings)
        retired -= {path for path in retired if any(other.startswith(path + "/") for other in new)}
        return {**{path: file for path, file in former.items() if path in retired},
                **{path: file for path, file in new.items() if file.service != GATEWAY},
                **{path: file for path, file in former.items() if file.service == GATEWAY}}

    def try_new_version(self, wanted: dict[str, Program]) -> bool:
        """Starts the new version of the service that overlaps beside the old one. Returns whether it is healthy."""
        overlap = self.settings.overlap
        if not overlap or self.has_moved_database:
            return False
        if self.node.processes.stamp_of(overlap.service) in (None, wanted[overlap.service].stamp):
            return False
        tell = self.begin(f"the new version of {overlap.service} beside the old one")
        return self.versions.start_beside(self.settings, wanted, tell)

    def store_settings(self) -> None:
        node, settings = self.node, self.settings
        self.begin("the switch to the new version")
        save_build(node, builds_to_save(node, settings))
        save_choices(node)
        note_release_number(node, settings, self.occasion)
        store_passwords(self.passwords)
        with node.recording_done() as state:
            if settings.version != state.settings.version:
                state.former = state.settings.version
            if settings.tree_name != state.settings.tree_name and can_scan(node, state.settings):
                state.unsaved = state.settings.tree_name
            if (images := keys_of(node, settings)) != (previous := keys_of(node, state.settings)):
                state.images = list(dict.fromkeys([*previous, *images]))
            state.settings = settings
            state.prepared = []
        remove(node.layout.data + AWAITS_RELEASE)

    def prepare(self) -> tuple[list[str], bool]:
        """All up to the storing of the settings. Returns the services that it has started, and whether one overlaps."""
        node, settings = self.node, self.settings
        put_files(node, self.files_before_switch())
        check_programs(node, settings, may_lack=bool(settings.commands))  # A command may make a program, as pip does.
        self.run_commands()
        check_programs(node, settings, may_lack=False)
        if not settings.has_contained_application:
            node.accounts.reclaim_data()
        prepare_kept(node, settings)
        started = self.migrate()
        if settings.tree_name != node.state.settings.tree_name:
            note_tree(node, settings, replace(tree_of(node, settings), served_ns=time.time_ns()))
        wanted = programs_of(node, settings)
        for name, program in wanted.items():
            check_start(node, settings, program, name, program.directory or node.layout.data)
        overlaps = self.try_new_version(wanted)
        refuse_stale_copies(node, settings, self.occasion)
        warn_of_container_data(node, settings)
        self.store_settings()
        return started, overlaps

    def switch(self, overlaps: bool) -> tuple[list[str], list[str]]:
        """The settings are stored. A gateway holds the requests while programs are restarted. Returns as `restart`."""
        node, settings = self.node, self.settings
        link_app(node)
        for bundle in settings.bundles:
            node.store.pending.pop(bundle, 0)
        if overlaps:
            self.versions.hand_over(self.holds_requests)
        wanted = programs_of(node, settings)
        outdated = offer(node, wanted)
        resumed = [name for name in end_suspension(node) if name in outdated]
        outdated = {name: process for name, process in outdated.items() if name not in resumed}
        hold(node, [name for name in outdated if name in wanted and needs_hold(settings, wanted, name)], outdated)
        try:
            put_files(node, files_of(node, settings))
        finally:
            restarted, left = restart(node, outdated)
        end_drain(node.layout)
        restarted += resumed
        return [*restarted, settings.overlap.service] if overlaps and settings.overlap else restarted, left

    def undo(self, former: Settings, passwords: Passwords) -> None:
        """After a failure of `prepare`. A step that fails must not keep the others from being tried."""
        node = self.node
        self.versions.withdraw()
        with suppress(Exception):
            end_adoption(node)
        with suppress(Exception):
            store_passwords(passwords)
        if not former or former.is_unreadable:
            return

        with suppress(Exception):
            put_files(node, files_of(node, former))
        with suppress(Exception):
            restart_cache(node, programs_of(node, former))
        with suppress(Exception):
            programs = programs_of(node, former)
            if node.processes.programs[DATABASE].stamp != programs[DATABASE].stamp:
                start_database(node, programs)

    def report(self) -> dict[str, object]:
        """The members of an answer that are there only if they have content."""
        node = self.node
        tools = with_unmarked_pins(node.state.tools, node.state.rebuilt_before_recovery)
        members = {"tools": tools, "notes": list(node.notes), "warnings": list(node.warnings)}
        return {name: value for name, value in members.items() if value}

    def apply_to_builder(self) -> dict[str, object]:
        """The swarm starts the services and runs the release command. This node only has the image and the jobs."""
        node, settings = self.node, self.settings
        node.warnings, node.notes = [], []
        self.await_bootstrap()
        check_jobs(settings)
        self.build()

        with node.recording_done() as state:
            state.settings = settings
            state.prepared = []
        node.store.pending.update(dict.fromkeys(settings.bundles, 0))
        return {"done": True, "restarted": [], "needs_restart": [], **self.report()}

    def apply(self) -> dict[str, object]:
        if self.settings.engine:
            return self.apply_to_builder()

        self.passwords = choose_passwords(self.occasion.revoked_passwords)
        self.settings = parse_settings(self.settings.document, self.node.layout, self.passwords)
        with self.until_switched:
            if self.passwords != current_passwords():
                try_to_write(ROTATING, b"")
                self.until_switched.callback(remove, ROTATING)
            answer = self.prepare_and_switch()
        return answer

    def prepare_and_switch(self) -> dict[str, object]:
        node, settings, former = self.node, self.settings, self.node.state.settings
        former_passwords = current_passwords()
        node.warnings = list(node.undelivered)
        node.notes = []
        self.await_bootstrap()
        if tree := node.state.unsaved:  # The last update was interrupted after it had stored its settings.
            finish_switch(node, replace(former, tree_name=tree, tree=node.layout.trees + tree))
        warn_of_losses(node)
        check_jobs(settings)
        prepare_certificates(node, settings)
        self.versions.prepare(settings)
        self.build()
        pack_build(node, builds_to_save(node, settings))
        try:
            started, overlaps = self.prepare()
        except Exception:
            self.undo(former, former_passwords)
            raise
        finally:
            if node.state.settings:
                drop_saved_builds(node.layout.data, builds_to_save(node, node.state.settings))
        restarted, left = self.switch(overlaps)
        finish_switch(node, former)
        refresh_list(node)
        return {"done": True, "restarted": sorted({*started, *restarted}), "needs_restart": left,
                **({"overlapped": True} if overlaps else {}), **self.report()}

    def build_ahead(self) -> dict[str, object]:
        """Before the node restarts for these settings. `apply` then finds their bundles and their build's results."""
        self.await_bootstrap()
        self.build()

        with self.node.recording_done() as state:
            state.prepared = self.settings.bundles
        return {"done": True}

    def restart_beside(self) -> dict[str, object]:
        """Starts the service that overlaps again, with the settings that are in force."""
        node, versions = self.node, self.versions
        try:
            overlaps = versions.start_beside(node.state.settings, programs_of(node, node.state.settings),
                                             self.begin("the new start beside the old one"))
        except Exception:
            versions.withdraw()
            raise
        if overlaps:
            versions.hand_over()
        return {"done": True, "overlapped": overlaps}

    def catch_up(self) -> None:
        """Migrates the data of an earlier version, and then lets the application start."""
        self.await_bootstrap()
        with self.until_switched:
            self.migrate()
            self.node.processes.offer(programs_of(self.node, self.settings))
