"""Notices that earlier snapshots may be the last ones with some data. The application may have deleted these."""
import os
import re
from contextlib import suppress
from pathlib import Path

KEPT_LIST = ".memories-kept-paths"  # see node/updater/kept_list.py


def has_visible_files() -> bool:
    with os.scandir() as listing:
        return any(not entry.name.startswith(".") and entry.name != "lost+found" for entry in listing)


def lacks_kept_path() -> bool:
    with suppress(OSError), open(os.open(KEPT_LIST, os.O_NOFOLLOW | os.O_NONBLOCK), "rb") as file:
        listed = re.findall(rb"(?m)^(had|lost) (.+)$", file.read(1 << 16) or b"")
        return any(state == b"lost" or not os.path.lexists(b".kept/" + path) for state, path in listed)
    return False


def find_emptied(home: Path) -> str:
    """The reason, or "". Not while a backup's hook may have written a dump, which is not among the data."""
    if lacks_kept_path():
        return f"a path of workload.keep was lost. Restore the path, or accept the loss by deleting %d/{KEPT_LIST}"

    if has_visible_files():
        with suppress(OSError):
            (home / "had-files").touch()
    elif (home / "had-files").exists():
        return ("all visible files of the data directory are gone. Restore them, or accept the loss by creating a "
                "file there")
    return ""
