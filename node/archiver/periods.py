"""Finds a moment in a history whose clock may have been wrong.

A history is a list of *periods* in their true order. Within one, from "at" to "until", the clock ran steadily. A period
that does not continue the previous one has "step_s": how far the clock is known to have jumped between them.
With "is_start", the service had ended before it, so the clock may have jumped further.
"""
import time
from typing import Optional

from postgresql.server import Settings, say
from .moments import as_time
from .outcome import Outcome

STEP_MIN_S = 2


def clock_offset() -> float:
    return time.time() - time.clock_gettime(time.CLOCK_BOOTTIME)


def find_break(periods: list[Settings], previous_offset: Optional[float], offset: float) -> Settings:
    """The members of a new period if the last one can't continue. previous_offset: None after a start."""
    if previous_offset is None:
        return {"step_s": round(min(0, time.time() - periods[-1]["until"])) if periods else 0, "is_start": True}
    return {"step_s": round(offset - previous_offset)} if abs(offset - previous_offset) > STEP_MIN_S else {}


def period_end(periods: list[Settings], index: int) -> float:
    continued = [period["at"] for period in periods[index + 1:index + 2] if "step_s" not in period]
    return float(continued[0] - 1e-6 if continued else periods[index]["until"])


def clock_error(periods: list[Settings], index: int) -> int:
    """How far the clock of that period was from its latest setting."""
    return abs(sum(int(later.get("step_s", 0)) for later in periods[index + 1:]))


def find_period(periods: list[Settings], moment: float, what: str, outcome: Outcome) -> Optional[int]:
    """The index of the period that contains the moment, or else precedes it."""
    begun = [index for index, period in enumerate(periods) if period["at"] <= moment]
    containing = [index for index in begun if moment <= period_end(periods, index)]
    if containing[1:] and any("is_start" in period for period in periods[containing[-1] + 1:]):
        outcome.lacks([f"the node's clock showed {as_time(moment)} more than once, so {what} may be too old"])
        return containing[0]
    if containing[1:]:
        say(f"the node's clock showed {as_time(moment)} more than once; for {what}, the clock's latest setting is used")
    if containing:
        return min(containing, key=lambda index: clock_error(periods, index))
    if not begun:
        return None

    index = max(begun, key=lambda index: float(periods[index]["until"]))
    later = [period["at"] for period in periods[index + 1:]]
    if later and min(later) < max(later[0], periods[index]["until"]):
        outcome.lacks([f"the node's clock was wrong after {as_time(periods[index]['until'])}, so the time of later "
                       f"changes to {what} can't be determined"])
    return index


def drop_periods(periods: list[Settings], horizon: float) -> None:
    """Keeps the last period that began before the horizon."""
    for period, successor in list(zip(periods, periods[1:])):
        if max(period["until"], successor.get("ended", successor["at"])) <= horizon:
            periods.remove(period)
