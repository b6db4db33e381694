"""Which moments an archive can restore, and which of its parts hold them."""
import os
import time
from math import ceil, inf
from typing import Any

from postgresql.server import Settings
from .place import Refusal

CLOCK_SLACK_S = 60
Span = tuple[float, float]


def as_time(seconds: float) -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def in_force(entries: list[Settings], moment: float, key: str = "at") -> Any:
    """The last one that had begun; or None."""
    return next((entry for entry in reversed(entries) if entry.get(key, inf) <= moment), None)


def reach_of(part: Settings) -> float:
    """The last time that a log or the files of a writer have. A clock that has fallen behind hides nothing."""
    reach = float(part.get("until", 0))
    error_s = 0
    now = time.time()
    for period in part.get("periods") or part.get("snapshots") or []:
        error_s += period.get("step_s", 0)
        if error_s <= 0 and part.get("until", inf) + CLOCK_SLACK_S < period["until"] <= now:
            reach = max(reach, period["until"])
    return reach


def spans_of(catalog: Settings) -> list[Span]:
    """A moment needs a release, and what that has of files and database. Files that lag don't hold a database back."""
    spans: list[Span] = []
    releases = catalog["releases"]
    parts = {kind: [(part, reach_of(part)) for part in catalog[kind]] for kind in ("logs", "files")}
    for release, end in zip(releases, [later["at"] for later in releases[1:]] + [inf]):
        first_files = min((part["from"] for part in catalog["files"]), default=inf) if release["has_files"] else 0
        for part, reach in parts["logs" if release["has_database"] else "files"]:
            begin = max(part.get("from", inf), release["at"], first_files, catalog["horizon"])
            until = min(reach, end)
            if begin <= until:
                spans.append((spans.pop()[0] if spans and spans[-1][1] == begin else begin, until))
    return spans


def losses_of(catalog: Settings) -> list[Settings]:
    """The times that can be restored only in part, each with "from", "until" and "text"."""
    losses = [loss for of_part in list(catalog.get("losses", {}).values()) for loss in of_part]
    return [loss for loss in losses if loss["until"] > catalog["horizon"]]


def describe_losses(catalog: Settings) -> list[str]:
    return [f"from {as_time(loss['from'])} until {as_time(loss['until'])} the archive lacks {loss['text']}"
            for loss in losses_of(catalog)]


def shown_spans(catalog: Settings) -> list[dict[str, str]]:
    spans = spans_of(catalog)
    for loss in losses_of(catalog):
        before = [(begin, min(until, loss["from"])) for begin, until in spans if begin < loss["from"]]
        after = [(max(begin, loss["until"]), until) for begin, until in spans if until > loss["until"]]
        spans = before + after
    return [{"from": as_time(min(ceil(begin), until)), "until": as_time(until)} for begin, until in spans]


def safe_until(catalog: Settings) -> float:
    """Up to when the archive has all data; 0 if it has none."""
    if not (spans := spans_of(catalog)):
        return 0
    return min([spans[-1][1], *(float(part["until"]) for part in catalog["files"][-1:])])


def last_moment(catalog: Settings) -> float:
    """A round of commits is given up rather than that rows lack their files; but no more."""
    if not (spans := spans_of(catalog)):
        raise Refusal(os.EX_DATAERR, "the archive has no complete backup yet")
    begin, until = spans[-1]
    return safe_until(catalog) if safe_until(catalog) >= max(begin, until - 1.5 * catalog["every_s"]) else until


def log_at(logs: list[Settings], moment: float) -> Any:
    """A log that began while the clock was behind seems to have moments of an earlier one. The nearest period decides,
    and then the clock that was closest to its latest setting."""
    ranked: list[tuple[float, int, int, Settings]] = []
    error_s = 0
    for log in reversed(logs):
        has_moment = log.get("from", inf) <= moment <= reach_of(log)
        periods = log.get("periods", [])
        if has_moment and "marked" in log:  # Format 1 has no periods.
            periods = [{"at": log["from"], "until": periods[0]["at"] if periods else log["until"]}, *periods]

        for period in reversed(periods):
            if has_moment and period["at"] <= moment:
                ranked.append((max(CLOCK_SLACK_S, moment - period["until"]), abs(error_s), len(ranked), log))
            error_s += period.get("step_s", 0)
    return min(ranked)[-1] if ranked else in_force(logs, moment, "from")


def parts_at(catalog: Settings, moment: float) -> Settings:
    """Times are shown in whole seconds, so the second in which a span begins stands for that beginning."""
    begin = max((begin for begin, until in spans_of(catalog) if int(begin) <= moment <= until), default=None)
    if begin is None:
        reached = ", ".join("from {from} until {until}".format(**span) for span in shown_spans(catalog)[-10:])
        raise Refusal(os.EX_DATAERR, f"the archive does not cover {as_time(moment)}; it covers "
                                     f"{reached or 'nothing'}. These times are UTC; `memories backups` shows them in "
                                     "your time zone")
    moment = max(moment, begin)
    release = in_force(catalog["releases"], moment)
    return {"moment": moment, "release": release, "files": in_force(catalog["files"], moment, "from"),
            "log": log_at(catalog["logs"], moment) if release["has_database"] else None}


def data_bytes(parts: Settings) -> int:
    backup = parts["log"] and in_force(parts["log"]["backups"], parts["moment"])
    return sum(part["data_bytes"] for part in (parts["files"], backup) if part)
