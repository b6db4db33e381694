"""What the receiver calls; and the start of the updater."""
from __future__ import annotations

import errno
import json
import os
import signal
import threading
import time
import traceback
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import IO, Callable

from .base import Answer, Document, Refusal, digest_of, empty_directory, load, parse, remove, require, save, spawn
from .build_report import BuildReport
from .container_data import report_layers
from .database import keep_postgresql
from .engine_jobs import adopt_containers
from .engine_volumes import foresee_lost_volumes
from .entry import LAYERS, make_closed_directory
from .files import put_files
from .gateway import DrainLease, end_drain, hold, limit_log, prepare_certificates, prepare_control, report_requests
from .heap import share_heap, trim_heap
from .jobs import JobRecords, listen_for_runners
from .kept import report_written
from .kept_list import refresh_list, refresh_regularly
from .launchers import listen_for_launchers
from .layout import DATABASE, GATEWAY, Layout
from .log_times import note_log_times
from .manifest import files_in
from .memory import guard_memory
from .node import Node
from .overlap import Versions
from .own_programs import with_kept_programs
from .passwords import reported_passwords
from .processes import COMMAND
from .programs import files_of, programs_of
from .recovery import with_last_rebuild
from .release import data_await_release, data_lack_release, helpers_among
from .sandbox import BUILD_HOME
from .saved_build import saved_name
from .settings import Occasion, checked, parse_settings
from .space import require_space, size_of, spare_bytes
from .state import Tree
from .store import PENDING_S, is_whole
from .timetable import Timetable
from .trees import forget_removed_trees, give_up_oldest, has_tree, is_of_former_system, trees_in_use, trees_of_releases
from .update import Update, link_app, undo_interrupted_rotation

ANSWER_KEPT_S = 10
BUILD_NEWS_S = 0.5
RECORD_FILE = "record.json"


@dataclass
class Task:
    """An update in a thread of its own. Its sender asks again and again until it has ended."""
    key: str  # a digest of the request; empty once the answer is given, so that a failure can be tried again
    update: Update
    has_ended: threading.Event = field(default_factory=threading.Event)
    ended_at: float = float("inf")
    answer: Answer = 500, {}


def as_refusal(error: Exception) -> Refusal:
    """The text of other exceptions may quote a secret, so only their place is told."""
    if isinstance(error, Refusal):
        return error
    if isinstance(error, OSError):
        return Refusal(507 if error.errno in (errno.ENOSPC, errno.EDQUOT) else 500, str(error))
    place = [frame for frame in traceback.extract_tb(error.__traceback__) if "/updater/" in frame.filename][-1]
    return Refusal(400, f"malformed request: {type(error).__name__} in {place.name}, "
                   f"updater/{os.path.basename(place.filename)}:{place.lineno}")


def is_older(stamp: Document, stored: Document) -> bool:
    """Whether the sender's shared state lacks a change that this node has got (operations/converge/older_state.h)."""
    has_own_mark = "unchecked" in stamp and stamp["unchecked"] != stored.get("unchecked")
    known = stamp["unchecked"] if has_own_mark else stamp
    if known.get("is_accepted"):
        return False
    return bool(stamp["epoch"] == stored.get("epoch") and stored["generation"] > known["generation"])


def check_record(stamp: Document | None) -> list[str]:
    """Returns warnings. A full disk must not block the update that frees it."""
    stored = load(RECORD_FILE)
    if not stamp or stamp == stored:
        return []

    if is_older(stamp, stored):
        problem = "the shared state is older than what this node has received"
        require(not stamp.get("is_strict"), f"{problem}; run `memories state push --from-cache` on the machine that "
                                            "last changed the state, or accept the older state with `memories "
                                            "update --allow-downgrade`", 400)
        return [f"{problem}, so the node may now have outdated secrets"]

    with suppress(OSError):
        save(RECORD_FILE, stamp)
    return []


class Handler:
    def __init__(self, layout: Layout) -> None:
        self.node = Node(layout)
        self.versions = Versions(self.node)
        self.drain = DrainLease(self.node)
        self.timetable = Timetable(self.node, JobRecords())
        self.task: Task | None = None  # the one that began last
        self.sent_warnings: list[str] = []  # in the last answer, whose sender may have been gone
        self.node.make_way = self.make_way

    # ---- Disk space ----

    def sweep(self) -> None:
        node, task = self.node, self.task
        if node.state.settings.is_unreadable:
            return
        with node.store.lock, suppress(OSError):
            coming = task.update.settings.version if task and not task.has_ended.is_set() else []
            node.store.sweep({*node.state.former, *node.state.settings.bundles, *coming, *trees_in_use(node),
                              *trees_of_releases(node), *node.state.prepared})

    def sweep_regularly(self) -> None:
        while True:
            time.sleep(PENDING_S)
            self.sweep()

    def removable_bytes(self, coming: list[str]) -> int:
        node, kept = self.node, ["tree", *(self.node.layout.builds + key for key in self.node.state.last_build)]
        kept += [LAYERS, *(node.layout.builds + key for key in node.state.images)]
        for name in {*trees_in_use(node), *node.state.settings.version, *coming, *node.store.pending}:
            tree = node.state.trees.get(name, Tree())
            kept += [node.layout.trees + name, saved_name(tree.builds),
                     *(node.layout.builds + key for key in tree.builds + tree.tools)]
            with suppress(Exception):  # It is no bundle, or its manifest is about to be refused.
                kept += ["objects/" + entry.digest for entry in files_in(name)]
        return size_of(node.layout.shipping) - size_of(*kept)

    def make_way(self, missing_bytes: int) -> bool:
        """Removes the builds' cache or an old release, unless all would not be enough. The caller holds update_lock."""
        running = self.node.state.settings
        coming = self.task.update.settings if self.task and not self.task.has_ended.is_set() else running
        if missing_bytes and missing_bytes > self.removable_bytes(coming.version):
            return False
        if os.path.exists(cache := self.node.layout.builds + BUILD_HOME):
            remove(cache)
            return not os.path.exists(cache)
        if has_gone := not running.is_unreadable and give_up_oldest(self.node, coming.version):
            self.sweep()
            with suppress(OSError):
                forget_removed_trees(self.node, coming.tree_name)
        return has_gone

    def require_space(self, bundle: str, size: int, files: int) -> None:
        if size > spare_bytes(size, files):
            self.node.store.give_up_before(bundle)  # Transfers that were given up may hold it.
            self.sweep()
            require(self.node.update_lock.acquire(timeout=2), self.describe_obstacle(), 200)  # The sender tries again.
            try:
                require_space(self.node, "the release payload", size, files)
            finally:
                self.node.update_lock.release()

    def put_bundle(self, bundle: str, body: IO[bytes]) -> Answer:
        self.require_space(bundle, 1 << 16, 1)  # for the manifest
        missing, space = self.node.store.receive_manifest(bundle, body)
        if missing:
            self.require_space(bundle, space, 2 * len(missing))
        return 200, {"missing": list(missing), "bytes": sum(missing.values())}

    # ---- Updates, one at a time ----

    def lacking_bundles(self, update: Update) -> list[str]:
        with self.node.store.lock:
            trees = {} if is_of_former_system(self.node, update.settings, update.system) else update.settings.trees
            unpacked = {bundle for name, bundle in trees.items() if has_tree(self.node, name)}
            return [bundle for bundle in update.settings.bundles if not (bundle in unpacked or is_whole(bundle))]

    def work(self, task: Task, action: Callable[[Update], object]) -> None:
        """Runs in a thread of its own, and ends the hold on update_lock that follow_task has begun."""
        update = task.update
        try:
            update.settings = with_kept_programs(self.node, update.settings, update.occasion.kept_programs)
            update.settings = with_last_rebuild(self.node, update.settings, update.occasion)
            if lacking := self.lacking_bundles(update):
                task.answer = 409, {"message": "waiting for the new files", "bundles": lacking}
            else:
                task.answer = 200, action(update)
        except Exception as error:
            task.answer = as_refusal(error).answer()
        if task.answer[0] == 507:  # What it has brought and built goes too.
            self.node.store.pending.update(dict.fromkeys(update.settings.bundles, 0))
            self.node.state = replace(self.node.state, last_build=[], prepared=[])
        task.ended_at = time.monotonic()
        task.has_ended.set()
        with suppress(Exception):
            remove("tree")
            if task.answer[0] != 409:
                self.sweep()
                forget_removed_trees(self.node)
        self.node.update_lock.release()
        self.timetable.has_news.set()
        trim_heap()

    def describe_obstacle(self) -> str:
        """A command goes on when its sender has given up, since a migration that is cut off may do harm."""
        child = self.node.processes.running.get(COMMAND)
        if self.task and child and child.is_alive():
            return (f"waiting for {self.task.update.step} of an earlier update; to abort that update, kill process "
                    f"{child.pid} on the node")
        return "waiting for another update"

    def follow_task(self, document: Document, action: Callable[[Update], object]) -> Answer:
        """Begins the task, unless the same request has done so, and waits a moment for its end."""
        key, task = digest_of([document, action.__name__]), self.task
        if not task or task.key != key or time.monotonic() > task.ended_at + ANSWER_KEPT_S:
            lasting = {name: value for name, value in document.items() if name not in ("occasion", "revoked_passwords")}
            revoked = document.get("revoked_passwords", [])
            update = Update(self.node, self.versions, parse_settings(lasting, self.node.layout),
                            parse(Occasion, document.get("occasion", {}), revoked_passwords=revoked))
            if not self.node.update_lock.acquire(timeout=2):
                return 200, {"done": False, "message": self.describe_obstacle()}
            self.task = task = Task(key, update)
            self.node.build_report = BuildReport()
            spawn(self.work, task, action)
        if not task.has_ended.wait(BUILD_NEWS_S if self.node.build_report.began else 2):
            return 200, {"done": False, "message": "running " + task.update.step, **self.node.build_report.take()}
        task.key = ""
        status, answer = task.answer
        self.sent_warnings = answer.get("warnings", []) if isinstance(answer, dict) else []
        return status, {**answer, **self.node.build_report.take()} if isinstance(answer, dict) else answer

    def put_settings(self, body: IO[bytes], action: Callable[[Update], object]) -> Answer:
        text = body.read(1 << 23)
        require(not body.read(1), "the settings exceed the limit of 8 MiB", 413)
        document = json.loads(text)
        require("services" in document, "malformed request: the settings have no services", 400)
        warnings = check_record(document.pop("record", None))

        status, answer = self.follow_task(document, action)
        passwords = reported_passwords(self.task.update.passwords if self.task else {})
        if isinstance(answer, dict) and passwords:
            answer = {**answer, "passwords": passwords}
        if isinstance(answer, dict) and warnings:
            answer = {**answer, "warnings": answer.get("warnings", []) + warnings}
        return status, answer

    # ---- For the receiver ----

    def route(self, request: str, body: IO[bytes]) -> Answer:
        if request == "PUT /v1/settings":
            return self.put_settings(body, Update.apply)
        if request == "PUT /v1/build":
            return self.put_settings(body, Update.build_ahead)
        if request == "PUT /v1/overlap":
            return self.follow_task({}, Update.restart_beside)
        if request == "PUT /v1/drain":
            lease_s = int(json.loads(body.read(1 << 10) or b"{}").get("lease_s", 0))
            return 200, {"done": self.drain.drain(lease_s)}
        if request == "PUT /v1/renew-drain":
            return 200, {"renewed": self.drain.renew()}
        if request == "PUT /v1/requests":
            return 200, report_requests(self.node)
        if request == "PUT /v1/record":
            return 200, load(RECORD_FILE)
        if request == "PUT /v1/jobs":
            return 200, self.timetable.report()
        if request == "PUT /v1/written":
            reports = report_written(self.node), report_layers(self.node)
            return 200, {key: "; ".join(each[key] for each in reports if key in each)
                         for report in reports for key in report}
        if request == "PUT /v1/volumes":
            return 200, foresee_lost_volumes(self.node, json.loads(body.read(1 << 23)))
        if request.startswith("PUT /v1/bundles/"):
            return self.put_bundle(checked(request.partition("/bundles/")[2]), body)
        if request == "PUT /v1/serve":
            end_drain(self.node.layout)
        elif request == "PUT /v1/warned":
            self.node.confirm_delivery(self.sent_warnings)
        elif request.startswith("PUT /v1/hold/"):
            hold(self.node, [request.partition("/hold/")[2]])
        else:
            require(request == "POST /v1/objects", "no such request", 404)
            self.node.store.receive_objects(body)
        return 200, {}

    def handle(self, request: str, body: IO[bytes]) -> Answer:
        """Answers a request such as "PUT /v1/settings"."""
        try:
            return self.route(request, body)
        except Exception as error:
            return as_refusal(error).answer()

    def pause(self) -> bool:
        """If no update is under way, lets none begin any more, so that this process can be replaced."""
        return self.node.update_lock.acquire(timeout=2)

    # ---- The start ----

    def resume(self) -> None:
        """Goes on from what the disk holds. What has arrived since the last switch may not have been durable."""
        node, settings = self.node, self.node.state.settings
        if command := node.processes.running.get(COMMAND):
            command.send(signal.SIGKILL)
        remove("tree")
        empty_directory("incoming")
        if settings.is_unreadable:
            return
        with suppress(OSError):
            make_closed_directory(LAYERS)
        link_app(node)
        refresh_list(node, marks_losses=True)
        try:  # Whatever fails here, the receiver has to go on: new settings may be the cure.
            wanted = programs_of(node, settings)
            if data_await_release(node):
                wanted = {name: program for name, program in wanted.items() if name in (DATABASE, GATEWAY)}
            node.processes.offer(helpers_among(wanted) if data_lack_release(node) else wanted)
            prepare_control(node)
            self.versions.prepare(settings)
            prepare_certificates(node, settings)
            for path in "objects", "manifests", node.layout.trees:
                os.makedirs(path, exist_ok=True)
            put_files(node, files_of(node, settings), is_start=not node.processes.alive())
        except Exception as error:
            print(as_refusal(error).message, flush=True)

    def catch_up(self, update: Update) -> None:
        """Runs in a thread of its own, and ends the hold on update_lock."""
        try:
            update.catch_up()
        except Exception as error:
            print("the application does not start with this data:", as_refusal(error).message, flush=True)
        finally:
            self.node.update_lock.release()

    def start(self) -> None:
        node = self.node
        share_heap()
        self.resume()
        keep_postgresql(node.layout)
        listen_for_launchers(node)
        listen_for_runners(node, self.timetable.records)
        self.sweep()
        spawn(self.sweep_regularly)
        spawn(refresh_regularly, node)
        spawn(limit_log, node.layout)
        spawn(note_log_times, node.layout)
        spawn(guard_memory, node.layout)
        if data_lack_release(node) and node.update_lock.acquire():
            self.task = Task("", Update(node, self.versions, node.state.settings, Occasion()))
            spawn(self.catch_up, self.task.update)
        if node.state.settings.engine:
            spawn(adopt_containers, node.state.settings.engine)
        spawn(self.timetable.run)
        spawn(undo_interrupted_rotation, node)
        spawn(self.versions.finish_interrupted)
        trim_heap()
