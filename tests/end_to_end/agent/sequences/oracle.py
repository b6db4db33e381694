"""The two invariants. They are judged by the bytes on the disks, a client's answers and the webhook, not by a status.

A busy machine makes them slower or more lenient, never stricter.
"""
import contextlib
import pathlib
import time

import watch
from basics import TROUBLE, wait_until
from clients import Client
from machine import marks_below, marks_in_file
from watch import Passes, trace

BACKUP_EVERY_S = 15 * 60
# docs/operating/agent.md: a status may be unknown for ten minutes, and then unhealthy for five.
STATED_S = 15 * 60 + 2 * watch.PASS_S
# Programs, their checks and their timeouts keep real time. They get so much of it before the stated time begins.
REAL_GRACE_S = 60
# The stated time for an agent that makes no passes.
REAL_STATED_S = 5 * 60 + 30
# These say nothing of an outage or a loss, or too late.
OTHER_KEYS = ("backup", "copy", "proof", "overdue/", "stuck/", "long-work", "notices/")

violations: set[str] = set()


def violate(invariant: str, how: str) -> None:
    """The sequence goes on, since it may break the other one too."""
    if invariant not in violations:
        trace(f"VIOLATION {invariant}: {how}")
    violations.add(invariant)


class Copies:
    """1. An acknowledged write that a copy or a backup still had after the faults is never destroyed."""

    def __init__(self, state: pathlib.Path, backups: pathlib.Path) -> None:
        self.state, self.backups = state, backups
        self.owed: set[int] = set()

    def on_nodes(self) -> set[int]:
        return marks_below(*self.state.glob("local/*/nodes/*/data"))

    def backup_names(self) -> set[str]:
        return {path.name for path in self.backups.glob("[!.]*.backup")}

    def in_backups(self) -> set[int]:
        return {number for name in self.backup_names() for number in marks_in_file(self.backups / name)}

    def after_writes(self, acknowledged: set[int]) -> None:
        self.owed |= acknowledged & self.on_nodes()

    def after_fault(self) -> None:
        self.owed &= self.on_nodes() | self.in_backups()

    def check(self) -> None:
        """What is set aside counts, wherever. A file may be moved during a search, but not during each of them."""
        missing = set(self.owed)
        for _ in range(5):
            missing -= self.in_backups()
            if not missing or not (missing := missing - marks_below(self.state, self.backups)):
                return
            time.sleep(0.2)
        violate("destroyed", f"{len(missing)} writes that had outlived the faults are nowhere: {sorted(missing)}")


class Silence:
    """For how long a trouble has not been told."""

    def __init__(self, passes: Passes, other_keys: tuple[str, ...]) -> None:
        self.passes, self.other_keys = passes, other_keys
        self.began: float | None = None
        self.grace_ended_s = 0.0

    def is_told(self, by: float = float("inf")) -> bool:
        return any(not key.startswith(self.other_keys) and since <= by for key, since in watch.open_incidents())

    def lasted_s(self) -> float:
        return time.monotonic() - self.began if self.began else 0

    def judge(self, trouble: str | None) -> None:
        if not trouble:
            self.began = None
            return
        if not self.began:
            trace(f"    not yet told: {trouble}")
            self.began = time.monotonic()
        if self.lasted_s() < REAL_GRACE_S:
            self.grace_ended_s = self.passes.seconds
        passed_s = self.passes.seconds - self.grace_ended_s
        if (passed_s > STATED_S or self.lasted_s() > REAL_STATED_S) and not self.is_told():
            violate("silent", f"{trouble}; for {self.lasted_s():.0f} real seconds, and nobody is told")


class Outages:
    """2. While the service fails, acknowledged writes are missing or backups stay away, an incident is open."""

    def __init__(self, client: Client, copies: Copies, passes: Passes, backups_stop_it: bool) -> None:
        self.client, self.copies, self.passes, self.backups_stop_it = client, copies, passes, backups_stop_it
        self.expected: set[int] = set()
        self.may_be_off_disk = False
        self.service, self.backups = Silence(passes, OTHER_KEYS), Silence(passes, ())
        self.backup_names: set[str] = set()
        self.backup_seen_s = 0.0
        self.told_s = 0.0

    def service_trouble(self) -> str | None:
        timeout_s = 1 + self.service.lasted_s() / 4
        if self.may_be_off_disk and (missing := self.expected - self.copies.on_nodes()):
            return f"{len(missing)} acknowledged writes are on no node's disk"
        self.may_be_off_disk = False
        try:
            if missing := self.expected - self.client.read(timeout_s):
                return f"{len(missing)} acknowledged writes are not served"
            self.client.write("probe", "probe", timeout_s)
        except TROUBLE as error:
            return f"the service fails: {error!r}"
        return None

    def backup_trouble(self) -> str | None:
        names = self.copies.backup_names()
        if names - self.backup_names:
            self.backup_names |= names
            self.backup_seen_s = self.passes.seconds
            if self.backups_stop_it and not self.may_be_off_disk:  # on a slow machine one follows the other
                self.service.judge(None)
        return "no backup is made" if self.passes.seconds - self.backup_seen_s > 2 * BACKUP_EVERY_S else None

    def untold_s(self) -> float:
        """One trouble may follow another without a good pass in between. An incident has covered the first one."""
        return min(self.passes.unwell_s, self.passes.seconds - self.told_s)

    def check_punctuality(self) -> None:
        """What the agent's own passes find needs no grace. Only the notification's way takes real time."""
        if self.service.is_told():
            self.told_s = self.passes.seconds
        if self.untold_s() <= STATED_S:
            return
        due, deadline = self.passes.last, time.monotonic() + REAL_GRACE_S
        with contextlib.suppress(AssertionError):
            wait_until("it is told", lambda: self.service.is_told() or time.monotonic() > deadline
                       or not self.passes.unwell_s)
        if self.untold_s() > STATED_S and not self.service.is_told(by=due):
            violate("silent", f"the agent's passes have found it unwell for {STATED_S} s, and it has not told")

    def look(self) -> bool:
        """Returns whether a trouble waits to be told."""
        if "silent" in violations:
            return False
        self.check_punctuality()
        self.service.judge(None if self.service.is_told() else self.service_trouble())
        trouble = self.backup_trouble()
        self.backups.judge(None if self.backups.is_told() else trouble)
        return bool(self.service.began or self.backups.began)

    def begin_anew(self) -> None:
        """After a person's command, during which the agent rests."""
        self.service.judge(None)
        self.backups.judge(None)
