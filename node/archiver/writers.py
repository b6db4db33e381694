"""Decides which deployment may write to an archive. These settings count:

    origin       {"writer", "seen"} of the catalog from which the node's data were restored
    takeover     a token for --take-over-archive. The catalog lists used ones, so a request never works twice
    stays_copy   the original's name is not enough for a takeover
"""
import time

from postgresql.server import Failure, Settings
from .catalog import FORMAT

SILENT_ROUNDS = 3  # after these, a writer counts as lost


class Pending(Failure):
    """It passes by itself."""


def takeover_command(settings: Settings) -> str:
    return f"memories update {settings['deployment_id']} --take-over-archive"


def require_successor(catalog: Settings, settings: Settings, watched_s: float) -> None:
    """Without a request, only a namesake with the archive's last state follows a writer that has fallen silent."""
    holder, origin = catalog["deployment_id"], settings["origin"]
    is_current = all(catalog[name] == origin[name] for name in ("writer", "seen"))
    if settings.get("stays_copy") or catalog["name"] != settings["name"] or not is_current:
        raise Failure(f"this deployment is a copy of {holder}, and does not write to the original's archive. Give "
                      "the copy another backup.archive.to, or set backup.archive to null. If the copy replaces the "
                      "original, run: "
                      + takeover_command(settings))

    silent_s = max(watched_s, time.time() - origin["seen"])
    if not catalog["is_stopped"] and silent_s < SILENT_ROUNDS * catalog["every_s"]:
        raise Pending(f"waiting to see whether {holder} still writes to the archive")


def require_right_to_write(catalog: Settings, settings: Settings, is_asked: bool, watched_s: float) -> None:
    holder = catalog["deployment_id"]
    if {settings["writer"], settings["deployment_id"]} & {*catalog["retired"]}:
        if not is_asked:
            raise Failure(f"this node no longer writes to the archive, because {holder} has taken it over. Give this "
                          "deployment another backup.archive.to, or take the archive back: "
                          f"{takeover_command(settings)}")
    elif holder != settings["deployment_id"]:
        if (settings.get("origin") or {}).get("writer") not in (catalog["writer"], *catalog["retired"]):
            raise Failure(f"the archive belongs to {holder}. Choose another backup.archive.to, or restore that "
                          "deployment: memories deploy --from ADDRESS")
        if not is_asked:
            require_successor(catalog, settings, watched_s)


def claim(catalog: Settings, settings: Settings, watched_s: float = 0) -> Settings:
    """The catalog as this node goes on with it. watched_s: for how long the node has been trying."""
    own = {name: settings[name] for name in ("writer", "deployment_id", "name", "topology", "every_s")}
    used_tokens = catalog.get("takeovers", [])
    is_asked = "takeover" in settings and settings["takeover"] not in used_tokens
    if is_asked:
        own["takeovers"] = [*used_tokens, settings["takeover"]]

    if not catalog:
        return {"format": FORMAT, "generation": 1, "retired": [], "releases": [], "logs": [], "files": [],
                "horizon": 0, "clock": time.time(), **own}
    if catalog["writer"] == own["writer"]:
        return catalog | own

    require_right_to_write(catalog, settings, is_asked, watched_s)
    retired = {*catalog["retired"], catalog["writer"], catalog["deployment_id"]} - {own["writer"], own["deployment_id"]}
    return catalog | own | {"generation": catalog["generation"] + 1, "retired": sorted(retired)}
