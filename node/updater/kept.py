"""`keep`: paths of a tree that lead into the data; and the files that programs have written elsewhere in a tree."""
from __future__ import annotations

import filecmp
import os
import pkgutil
import re
import time
from contextlib import suppress
from itertools import islice
from typing import Callable, Collection, Iterator

from .base import Document, Refusal, remove, require
from .commands import TOOL_TIMEOUT_S, run
from .entry import KEPT, is_kept_file
from .files import has_content
from .manifest import entries
from .node import Node
from .settings import Occasion, Settings
from .state import Tree
from .steps import leads_through_link

FIRST_CONTENT = ".memories-kept"  # in a tree: what was shipped at the kept paths
LEFT_BEHIND = ".left-behind"  # below the data directory
TRANSIENT = re.compile(r"__pycache__|node_modules|\.cache|\.memories-.*|.*\.(pyc|pid|sock|lock|log)")
SCRATCH = "cache", "tmp"  # transient, except among UPLOADS
UPLOADS = re.compile(r"(^|/)(uploads?|attachments|documents)/", re.IGNORECASE)
TOOLS_OWN = re.compile(r"\..*|vendor|venv|deps|_build|target|obj")  # transient if the build has made them
DATABASE_FILE = re.compile(r"(?!.*cache).*\.(db|sqlite3?)(-wal)?", re.IGNORECASE)
CACHE_ADVICE = "if they hold data, add their paths to workload.keep"
CACHE_FILES_MAX = 2000  # how many files of each cache a status reads
NAMED_MAX = 5


def paths_of(settings: Settings) -> list[str]:
    """An image has its own mounts, see container_files.py. A path within another one needs none."""
    paths = set() if settings.has_image else {os.path.normpath(path) for path in settings.keep or []}
    return sorted(path for path in paths if not any(path.startswith(other + "/") for other in paths))


def set_aside_shipped(tree: str, settings: Settings) -> None:
    """Before the build, which would only add its caches."""
    for path in paths_of(settings):
        require(not leads_through_link(tree, path), f"keep: {path} is behind a symbolic link; use the real path")
        if os.path.lexists(f"{tree}/{path}"):
            os.makedirs(os.path.dirname(f"{tree}/{FIRST_CONTENT}/{path}"), exist_ok=True)
            os.rename(f"{tree}/{path}", f"{tree}/{FIRST_CONTENT}/{path}")


def link_kept(node: Node, tree: str, settings: Settings) -> None:
    for path in paths_of(settings):
        require(not leads_through_link(tree, path), f"keep: {path} is behind a symbolic link; use the real path")
        remove(f"{tree}/{path}")
        os.makedirs(os.path.dirname(f"{tree}/{path}"), exist_ok=True)
        os.symlink(f"{node.layout.data}/{KEPT}/{path}", f"{tree}/{path}")


def run_for_application(node: Node, what: str, *command: str, directory: str = "") -> None:
    """Root must not follow the links that services may have laid among the data."""
    run(node, what, list(command), TOOL_TIMEOUT_S, directory, service=next(iter(node.layout.users)))


def place_of(node: Node, path: str) -> str:
    return f"{node.layout.data}/{KEPT}/{path}"


def fill(node: Node, settings: Settings, path: str, *sources: str) -> None:
    is_file = path + "/" not in (settings.keep or []) and is_kept_file(path) and not any(map(os.path.isdir, sources))
    kind = "file" if is_file or any(map(os.path.isfile, [place_of(node, path), *sources])) else "directory"
    script = (pkgutil.get_data(__package__, "fill.py") or b"").decode()
    run_for_application(node, f"keep: the initial copy of {path}", "python3", "-I", "-S", "-c", script, kind,
                        place_of(node, path), *sources)


def end_adoption(node: Node) -> None:
    """The places that an update has filled without coming to its switch are only copies, and would grow stale."""
    for path in set(node.state.adopting) - set(paths_of(node.state.settings)):
        run_for_application(node, "keep", "rm", "-rf", place_of(node, path), place_of(node, path) + "-wal")
    with node.changing() as state:
        state.adopting = {}


def prepare_kept(node: Node, settings: Settings) -> None:
    """A new place gets the files that were written before the path was kept; each one, the shipped files it lacks."""
    former, paths = node.state.settings, paths_of(settings)
    end_adoption(node)
    with node.changing() as state:
        state.adopting = {path: time.time_ns() for path in paths
                          if not kept_as(path + "/", paths_of(former)) and not os.path.lexists(place_of(node, path))}
    for path in paths:
        written = find_written(node, former, settings) if path in node.state.adopting else iter(())
        running = [f"{former.tree}/{path}"] if any(kept_as(each, [path]) for each in written) else []
        left = f"{node.layout.data}/{LEFT_BEHIND}/{path}"
        if running and os.path.isfile(left):
            node.warn(f"the running version's copy of {path} is kept; an earlier copy is in %d/{LEFT_BEHIND}")
        fill(node, settings, path, *([*running, left] if path in node.state.adopting else []),
             f"{settings.tree}/{FIRST_CONTENT}/{path}")


def kept_as(file: str, paths: list[str]) -> str:
    """The one of the paths that has the file; or empty."""
    return next((path for path in paths if file.startswith(path + "/") or file.removesuffix("-wal") == path), "")


def find_written(node: Node, former: Settings, settings: Settings, only_certain: bool = False) -> Iterator[str]:
    """The files that programs have written to the tree of `former`, unless `settings` has the same tree."""
    if former.tree_name != settings.tree_name and can_scan(node, former):
        yield from Scan(node, former, paths_of(settings), only_certain).files(cache_files_max=0)


def can_scan(node: Node, former: Settings) -> bool:
    """If an earlier release has made the tree, nothing tells what its commands have added."""
    known = node.state.trees.get(former.tree_name, Tree())
    has_more = known.has_more or any(former.tree in " ".join(each) for each in former.commands)
    return bool(known.bundle) and os.path.exists("manifests/" + known.bundle) and bool(known.served_ns or not has_more)


def walk(top: str, counts: Callable[[str, bool], bool], start: str = "") -> Iterator[str]:
    """Yields paths of files, and of directories that can't be read, with a final slash.

    Unlike os.walk, it reads a directory only as far as the caller asks.
    """
    waiting = [start]
    while waiting:
        place = waiting.pop()
        try:
            with os.scandir(f"{top}/{place}.") as listing:  # The dot needs the permission to enter it too.
                for entry in listing:
                    if entry.is_symlink() or not counts(place + entry.name, entry.is_dir()):
                        continue
                    if entry.is_dir():
                        waiting.append(f"{place}{entry.name}/")
                    else:
                        yield place + entry.name
        except (FileNotFoundError, NotADirectoryError):
            continue
        except OSError:
            yield place or "./"


class Scan:
    """Finds the files that programs have written to the tree of `former`. Caches and logs count only in `kept`.

    only_certain: only those that an update certainly loses, so none in `kept` and none that may be a cache.
    """

    def __init__(self, node: Node, former: Settings, kept: list[str], only_certain: bool = False) -> None:
        known = node.state.trees[former.tree_name]
        self.tree, self.kept, self.only_certain, self.served_ns = former.tree, kept, only_certain, known.served_ns
        self.shipped = {entry.path: entry.digest for entry in entries(known.bundle)}
        self.builds = [node.layout.builds + key for key in known.builds]
        self.enters_built = bool(known.served_ns) and not former.static and not only_certain
        self.passages: set[str] = set()  # directories that count only as the way to a kept path
        self.caches: list[str] = []  # the outermost directories that do not count
        self.used_caches: set[str] = set()  # those of them with written files that `files` has not yielded

    def counts(self, path: str, is_directory: bool) -> bool:
        name = os.path.basename(path)
        if name.endswith("-shm"):
            return False
        if kept_as(path, self.kept):
            return not self.only_certain
        if TRANSIENT.fullmatch(name) or name in SCRATCH and (self.only_certain or not UPLOADS.search(path)):
            return False
        if self.enters_built and not (is_directory and TOOLS_OWN.fullmatch(name)):
            return True
        return path in self.shipped or not any(os.path.lexists(f"{build}/{path}") for build in self.builds)

    def is_visited(self, path: str, is_directory: bool) -> bool:
        is_in_passage = os.path.dirname(path) in self.passages
        if (not is_in_passage or kept_as(path, self.kept)) and self.counts(path, is_directory):
            return True

        if is_directory and not is_in_passage and self.may_be_data(path, is_directory):
            self.caches.append(path)
        if is_directory and any(each.startswith(path + "/") for each in self.kept):
            self.passages.add(path)
        return path in self.passages

    def may_be_data(self, path: str, is_directory: bool) -> bool:
        name = os.path.basename(path)
        is_transient = name != ".cache" and TRANSIENT.fullmatch(name) or name.endswith("-shm")
        return not is_transient and not kept_as(path + "/" * is_directory, self.kept)

    def is_written(self, path: str) -> bool:
        """A tree that was built again for another system is newer than its first use."""
        if path.endswith("/"):
            return not self.only_certain

        whole = f"{self.tree}/{path}"
        try:
            if os.lstat(whole).st_mtime_ns <= self.served_ns:
                return False
            if path in self.shipped and has_content(whole, self.shipped[path]):
                return False
            return not any(is_copy(whole, f"{build}/{path}") for build in self.builds)
        except FileNotFoundError:
            return False
        except OSError:
            return not self.only_certain

    def files(self, cache_files_max: int | None = None) -> Iterator[str]:
        """Of the files in a cache, only databases count."""
        yield from filter(self.is_written, walk(self.tree, self.is_visited))

        for cache in self.caches if self.enters_built else []:
            for path in islice(walk(self.tree, self.may_be_data, cache + "/"), cache_files_max):
                if DATABASE_FILE.fullmatch(os.path.basename(path)) and self.is_written(path):
                    yield path
                elif cache not in self.used_caches and self.is_written(path):
                    self.used_caches.add(cache)


def is_copy(path: str, original: str) -> bool:
    """A copy of a build's file has the time of its original."""
    return os.path.isfile(original) and filecmp.cmp(path, original, shallow=True)


def list_names(paths: Collection[str]) -> str:
    more = f" and {len(paths) - NAMED_MAX} more" * (len(paths) > NAMED_MAX)
    names = [repr(path)[1:-1] + " (unreadable)" * path.endswith("/") for path in sorted(paths)[:NAMED_MAX]]
    return ", ".join(names) + more


def describe(paths: list[str]) -> str:
    return f"the application has written {list_names(paths)} into its code directory"


def report_written(node: Node) -> Document:
    """Names the files of the running version that no backup includes."""
    settings = node.state.settings
    if settings.has_image or settings.containers and not settings.tree_name:
        return {}

    require(can_scan(node, settings), "the original file list of this version is unknown, so files that the "
                                      "application has written can't be identified")
    scan, report = Scan(node, settings, []), {}
    if found := list(islice(scan.files(CACHE_FILES_MAX), NAMED_MAX + 1)):
        more = ", among others" if len(found) > NAMED_MAX else ""
        report["message"] = f"{describe(found[:NAMED_MAX])}{more}; add the paths to workload.keep"
    if scan.used_caches:
        report["caches"] = f"{list_names(scan.used_caches)}; {CACHE_ADVICE}"
    return report


def refuse_to_leave_behind(node: Node, settings: Settings, occasion: Occasion) -> None:
    """Only for a workload with `keep`: updates of others have always gone on."""
    if settings.keep is not None and occasion.is_update and not occasion.may_lose_data:
        written = list(find_written(node, node.state.settings, settings, only_certain=True))
        require(not written, describe(written) + ", which the new version would not have; add the paths to "
                "workload.keep, or update with --allow-data-loss")


def is_left_behind(node: Node, file: str, former: Settings, paths: list[str]) -> bool:
    """In a path that is now kept: if the place has another file of this name, as when it has changed since its copy."""
    if not (path := kept_as(file, paths)):
        return True
    with suppress(FileNotFoundError):
        has_changed = os.lstat(f"{former.tree}/{file}").st_mtime_ns > node.state.adopting.get(path, 0)
        return has_changed and os.path.lexists(place_of(node, file.removesuffix("-wal")))
    return False


def refuse_stale_copies(node: Node, settings: Settings, occasion: Occasion) -> None:
    """Just before the switch. A database that is written to while it is copied would lose rows."""
    former, paths = node.state.settings, list(node.state.adopting)
    written = find_written(node, former, settings) if paths and not occasion.may_lose_data else iter(())
    changed = [file for file in written if kept_as(file, paths) and is_left_behind(node, file, former, paths)]
    require(not changed, describe(changed) + " since the copy for workload.keep was made; update again while "
                                             "nothing writes to these paths, or update with --allow-data-loss")


def copy_left_behind(node: Node, tree: str, files: list[str]) -> None:
    """SQLite's -wal is useless without its database, which may be unchanged."""
    databases = {file.removesuffix("-wal") for file in files if file.endswith("-wal")}
    copied = sorted({*files, *(file for file in databases if os.path.isfile(f"{tree}/{file}"))})
    for start in range(0, len(copied), 500):
        run_for_application(node, "the copying of written files", "sh", "-c",
                            'mkdir -p "$0" && exec cp -P --parents --backup=numbered -t "$0" -- "$@"',
                            f"{node.layout.data}/{LEFT_BEHIND}", *copied[start:start + 500], directory=tree)


def is_unreadable(path: str) -> bool:
    return path.endswith("/") or os.path.lexists(path) and not os.access(path, os.R_OK)


def save_left_behind(node: Node, former: Settings, settings: Settings) -> None:
    paths = paths_of(settings)
    scan = Scan(node, former, paths)
    found = set(scan.files())
    unreadable = {file for file in found if is_unreadable(f"{former.tree}/{file}")}
    written = found - unreadable
    if scan.used_caches:
        node.notes.append(f"the new version starts without the caches in {list_names(scan.used_caches)}, which stay in "
                          f"{former.tree} until the next update; {CACHE_ADVICE}")

    left = [file for file in written if is_left_behind(node, file, former, paths)]
    for path in {kept_as(file, paths) for file in written if not os.path.lexists(place_of(node, file))} - {""}:
        fill(node, settings, path, f"{former.tree}/{path}")
    copy_left_behind(node, former.tree, left)

    if left:
        are_kept = all(kept_as(file, paths) for file in left)
        advice = "" if are_kept else "; add a path to workload.keep to get its files back"
        node.warn_until_delivered(f"{describe(left)}, which the new version does not have. "
                                  f"Copies are in %d/{LEFT_BEHIND}{advice}")
    if unreadable:
        raise OSError(f"can't copy {list_names(unreadable)}")


def finish_switch(node: Node, former: Settings) -> None:
    """The new settings are in force, so files that can't be saved must not fail the update."""
    try:
        if node.state.unsaved and can_scan(node, former):
            save_left_behind(node, former, node.state.settings)
    except (OSError, Refusal) as failure:
        reason = f"{failure.message}: {failure.output}" if isinstance(failure, Refusal) else str(failure)
        node.warn_until_delivered("files that the application has written into its code directory are still in "
                                  f"{former.tree}: {reason}")

    end_adoption(node)
    if node.state.unsaved:
        with suppress(OSError, Refusal), node.recording_done() as state:
            state.unsaved = None
