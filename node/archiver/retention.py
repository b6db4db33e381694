"""Moves the horizon, before which the past may be deleted."""
import math
import time

from postgresql.server import Settings
from .moments import as_time

DAY_S = 86400
STEP_S_MAX = 6 * 3600
GRACE_S = DAY_S  # before a shorter `keep` takes effect
PAUSE_S = 14 * DAY_S


def step_of(catalog: Settings) -> float:
    """The time from one verification and expiry to the next."""
    return float(min(STEP_S_MAX, catalog["keep_s"] / 4))


def adopt_keep(catalog: Settings, settings: Settings) -> None:
    """Format 1 does not record `keep`, but its horizon tells how much it has kept."""
    wanted_s = settings["keep_s"]
    if "keep_s" not in catalog:
        catalog["keep_s"] = round(catalog["clock"] - catalog["horizon"]) if catalog["horizon"] else wanted_s
        if catalog["releases"]:
            catalog["keep_s"] = max(catalog["keep_s"], settings.get("previous_keep_s") or 0)

    if wanted_s >= catalog["keep_s"]:
        catalog["keep_s"] = wanted_s
        catalog.pop("shorter_keep", None)
    elif wanted_s != catalog.get("shorter_keep", {}).get("keep_s"):
        catalog["shorter_keep"] = {"keep_s": wanted_s, "from": time.time() + GRACE_S}


def describe_shorter_keep(catalog: Settings) -> list[str]:
    if not (shorter := catalog.get("shorter_keep")):
        return []

    keep_s = catalog["keep_s"]
    in_force = f"{math.ceil(keep_s / DAY_S)}d" if keep_s >= DAY_S else f"{keep_s}s"
    return [f"after {as_time(shorter['from'])}, the shorter backup.archive.keep deletes all restore points before "
            f"{as_time(shorter['from'] - shorter['keep_s'])}; to prevent that, set keep: {in_force} before then"]


def pause_expiry(catalog: Settings, reason: str) -> None:
    """reason: "" ends the pause. It also ends by itself, since data may have been deleted on purpose."""
    if reason:
        catalog.setdefault("pause", {"until": time.time() + PAUSE_S, "reason": reason})
    else:
        catalog.pop("pause", None)


def describe_pause(catalog: Settings) -> list[str]:
    if (pause := catalog.get("pause")) and time.time() < pause["until"]:
        return [f"nothing expires until {as_time(pause['until'])}, since {pause['reason']}"]
    return []


def advance_horizon(catalog: Settings, safe_until: float) -> None:
    """The catalog's clock runs at most twice as fast as ours should, so a wrong date does not expire the past."""
    step_s = step_of(catalog)
    if describe_pause(catalog) or abs(time.time() - catalog.get("advanced", catalog["clock"])) < step_s:
        return

    clock = min(safe_until, catalog["clock"] + 2 * step_s)
    if "shorter_keep" in catalog and clock >= catalog["shorter_keep"]["from"]:
        catalog["keep_s"] = catalog.pop("shorter_keep")["keep_s"]
    catalog |= {"advanced": time.time(), "clock": clock, "horizon": max(catalog["horizon"], clock - catalog["keep_s"])}
