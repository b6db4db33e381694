"""Starts the workload's jobs at their times."""
from __future__ import annotations

import json
import subprocess
import sys
import threading
import time
from contextlib import suppress
from dataclasses import dataclass

from .base import Refusal, digest_of, load, members_of, parse, save, spawn, write_fully
from .cron import is_clock_reset, next_moment, time_zone_of
from .database import await_database
from .jobs import JobRecords, is_being_restored, log_for_job, obstacle_for
from .node import Node
from .settings import Job, Settings

DATABASE_WAIT_S = 300  # Then a job has to fail, or nobody would be told.


@dataclass(frozen=True)
class Row:
    """What timetable.json holds for a job."""
    schedule: str  # a digest of it
    settled: float  # the time up to which its runs have had their turn


def check_jobs(settings: Settings) -> None:
    for name, job in settings.jobs.items():
        try:
            time_zone_of(job.schedule)
        except (KeyError, ValueError, OSError):
            raise Refusal(422, f"job {name}: the time zone {job.schedule.time_zone} is unknown on the node; use a "
                               "name such as Europe/Berlin, or add tzdata to workload.packages")


def next_due(job: Job, settled: float, now: float) -> float:
    """The time lies in the past if a run is to be caught up."""
    return next_moment(job.schedule, max(settled, now - job.catch_up_s))


def settle(rows: dict[str, Row], job: Job, now: float, may_start: bool) -> bool:
    """Brings the job's row up to date. Returns whether the job has to start."""
    row, fresh = rows.get(job.name), Row(digest_of([vars(job.schedule), job.paused]), now)
    if not row or row.schedule != fresh.schedule or is_clock_reset(job.schedule, row.settled, now):
        rows[job.name] = fresh
    elif may_start and not job.paused and next_moment(job.schedule, row.settled) <= now:
        rows[job.name] = fresh
        if next_due(job, row.settled, now) <= now:
            return True
        log_for_job(job.name, f"skipped, because it is more than {job.catch_up_s} s late")
    return False


class Timetable:
    def __init__(self, node: Node, records: JobRecords) -> None:
        self.node, self.records = node, records
        self.rows = {name: parse(Row, row) for name, row in load("timetable.json").items()}
        self.has_news = threading.Event()  # the settings may have changed
        self.is_held_up = False  # a job is due, and waits for the swarm

    def report_on(self, job: Job, now: float, obstacle: str) -> dict[str, object]:
        record, is_running = self.records.look_at(job.name)
        report = members_of(record)
        report["state"] = "running" if is_running else "paused" if job.paused else "scheduled"
        if obstacle and report["state"] == "scheduled":
            report.update(state="waiting", waits_for=obstacle)
        if record.last:
            report["last"] = members_of(record.last)
        if not job.paused:
            row = self.rows.get(job.name)
            report["next_ms"] = int(next_due(job, row.settled if row else now, now) * 1000)
        return report

    def report(self) -> dict[str, object]:
        jobs = self.node.state.settings.jobs
        examples = {job.service: name for name, job in jobs.items()}
        obstacles = {service: obstacle_for(self.node, name) for service, name in examples.items()}
        return {name: self.report_on(job, time.time(), obstacles[job.service]) for name, job in jobs.items()}

    def has_to_wait(self, job: Job, now: float) -> bool:
        """The swarm is asked only for a job that is due."""
        row = self.rows.get(job.name)
        is_due = row and not job.paused and next_moment(job.schedule, row.settled) <= now
        return bool(is_due and obstacle_for(self.node, job.name))

    def start_job(self, name: str) -> None:
        try:
            if self.records.look_at(name)[1]:
                log_for_job(name, "skipped, because the previous run has not finished")
            else:
                request = json.dumps({"job": name, "is_due": True})
                subprocess.call([sys.executable, "-I", "-S", "updater.py", "run", request], start_new_session=True,
                                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        except OSError as error:
            log_for_job(name, f"could not be started: {error}")

    def start_due_jobs(self, now: float, may_start: bool) -> None:
        """A run is on disk before it begins, so no crash repeats it."""
        wanted, before = self.node.state.settings.jobs, dict(self.rows)
        for name in before.keys() - wanted.keys():
            if self.records.forget(name):
                del self.rows[name]
        waiting = [name for name, job in wanted.items() if may_start and self.has_to_wait(job, now)]
        self.is_held_up = bool(waiting)
        due = [name for name, job in wanted.items() if settle(self.rows, job, now, may_start and name not in waiting)]
        if self.rows != before:
            with suppress(OSError):  # A job may be what frees the disk.
                save("timetable.json", self.rows)
        for name in due:
            spawn(self.start_job, name)

    def run(self) -> None:
        """After a boot the services get their start period first: a job that is caught up may need the database."""
        node = self.node
        ready_at = time.monotonic() + node.state.settings.jobs_wait_s
        await_database(node, lambda: bool(self.rows) and time.monotonic() < ready_at + DATABASE_WAIT_S)
        while True:
            self.has_news.clear()
            now = time.time()
            may_start = time.monotonic() >= ready_at and not node.update_lock.locked() and not is_being_restored(node)
            try:
                self.start_due_jobs(now, may_start)
            except Exception as error:  # The next minute may be better.
                write_fully(1, f"jobs can't be started: {error!r}\n".encode())
            pause_s = 60 - now % 60 if may_start and not self.is_held_up else 1
            self.has_news.wait(pause_s if self.rows else None)
