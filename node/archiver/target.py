"""Finds the position in a log at which a replay to a moment has to stop.

PostgreSQL's own recovery_target_time stops at the first commit with a later date, however wrong that date is. It also
replays what precedes that commit, such as the removal of files by DROP DATABASE. So the marks narrow the moment down
to a window, and only the dates within the window count.
"""
from typing import Iterator, NamedTuple

from postgresql.server import Settings
from .log_reader import LogGap
from .moments import as_time
from .outcome import Outcome
from .periods import find_period
from .repository import Repository
from .wal import SEGMENT_BYTES, Mark, end_of, marks_of

SLACK_S = 30  # A commit is dated a little before it gets its position, and a mark a little after.
LOOK_AHEAD_BYTES = 2 * SEGMENT_BYTES


class Window(NamedTuple):
    before: Mark
    after: Mark


def window_of_format_1(log: Settings, moment: float) -> Window:
    """Only its base backups have both a time and a position."""
    periods = log.get("periods")
    end = Mark(periods[0]["at"], periods[0]["position"]) if periods else Mark(log["marked"], end_of(log))
    if moment >= end.at:
        return Window(end, end)

    marks = [Mark(backup["at"], backup["end"]) for backup in log["backups"]]
    before = [mark for mark in marks if mark.at <= moment] or marks[:1]
    return Window(before[-1], end)


def find_window(repository: Repository, log: Settings, moment: float, is_last: bool, outcome: Outcome) -> Window:
    periods = log.get("periods", [])
    if periods and is_last and moment >= log["until"]:
        last = Mark(log["until"], periods[-1]["last_position"])
        return Window(last, last)

    index = find_period(periods, moment, "the database", outcome)
    if index is None:
        return window_of_format_1(log, moment)

    marks = marks_of(repository, log, periods[index])
    before = [mark for mark in marks if mark.at <= moment][-1]
    if before == marks[-1] and moment <= periods[index].get("abandoned_until", 0):
        outcome.lacks([f"a database failover discarded commits after {as_time(before.at)}"])
    elif before.position == periods[index]["last_position"] and moment <= periods[index]["until"]:
        return Window(before, before)  # The database was idle.

    marks += [Mark(period["at"], period["position"]) for period in periods[index + 1:index + 2]]
    return Window(before, next((mark for mark in marks if mark.position > before.position), before))


def find_stop(commits: Iterator[Mark], window: Window, moment: float, needs_commit: bool = True) -> tuple[Mark, bool]:
    """Returns the last commit's date with a position just after it, and whether all later commits are certainly late.

    needs_commit: they are those of the whole window, which has at least the commit of a mark.

    Any long pause between two commits may be a step of the clock. So the search goes on until the moment has passed
    also without those pauses.
    """
    stop = previous = window.before
    at_least = window.before.at
    has_commit = has_undated = False
    first_late = 0
    try:
        for commit in commits:
            has_commit = True
            is_plausible = window.before.at - SLACK_S <= commit.at <= window.after.at + SLACK_S
            if first_late and at_least > moment and commit.position > first_late + LOOK_AHEAD_BYTES:
                break

            at_least += max(-SLACK_S, min(commit.at - previous.at, SLACK_S))
            previous = commit

            if first_late:
                has_undated |= is_plausible and commit.at < moment - SLACK_S
            elif not is_plausible:
                has_undated = True
            elif commit.at > moment:
                first_late = commit.position
            else:
                stop = Mark(commit.at, commit.position + 1)
                has_undated = False
    except LogGap:
        if not first_late:
            raise
    return stop, (has_commit or not needs_commit) and not has_undated
