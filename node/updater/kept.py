"""`keep`: paths of a tree that lead into the data; and the files that programs have written elsewhere in a tree."""
from __future__ import annotations

import os
import re
from contextlib import suppress

from .base import Refusal, remove, require
from .commands import TOOL_TIMEOUT_S, run
from .container import KEPT, is_kept_file
from .files import has_content
from .manifest import entries
from .node import Node
from .settings import Occasion, Settings
from .state import Tree
from .steps import leads_through_link

FIRST_CONTENT = ".memories-kept"  # in a tree: what was shipped at the kept paths
LEFT_BEHIND = ".left-behind"  # below the data directory
TRANSIENT = re.compile(r"__pycache__|node_modules|\.?cache|tmp|\.memories-.*|.*\.(pyc|pid|sock|lock|log)")
NAMED_MAX = 5
# sh -c FILL file|directory PLACE LEFT SOURCE…; SQLite has the latest changes in a file beside its own.
FILL = """place=$1 left=$2; shift
if [ "$0" = file ]; then mkdir -p "${place%/*}"; [ ! -e "$place" ] || exit 0; else mkdir -p "$place"; fi || exit
for source; do for end in "" -wal; do
    [ -L "$source$end" ] || [ ! -e "$source$end" ] ||
        tar -C "${source%/*}" -cf - -- "${source##*/}$end" |
        tar -C "${place%/*}" -xf - --skip-old-files --no-same-owner --no-same-permissions || exit
done; [ "$0" != file ] || [ ! -e "$place" ] || break; done; rm -rf "$left" "$left-wal"
"""


def paths_of(settings: Settings) -> list[str]:
    """An image has its own links, see container.py. A path within another one needs none."""
    paths = set() if settings.has_image else {os.path.normpath(path) for path in settings.keep or []}
    return sorted(path for path in paths if not any(path.startswith(other + "/") for other in paths))


def set_aside_shipped(tree: str, settings: Settings) -> None:
    """Before the build, which would only add its caches."""
    for path in paths_of(settings):
        require(not leads_through_link(tree, path), f"keep: {path} lies behind a link; name its real place")
        if os.path.lexists(f"{tree}/{path}"):
            os.makedirs(os.path.dirname(f"{tree}/{FIRST_CONTENT}/{path}"), exist_ok=True)
            os.rename(f"{tree}/{path}", f"{tree}/{FIRST_CONTENT}/{path}")


def link_kept(node: Node, tree: str, settings: Settings) -> None:
    for path in paths_of(settings):
        require(not leads_through_link(tree, path), f"keep: {path} lies behind a link; name its real place")
        remove(f"{tree}/{path}")
        os.makedirs(os.path.dirname(f"{tree}/{path}"), exist_ok=True)
        os.symlink(f"{node.layout.data}/{KEPT}/{path}", f"{tree}/{path}")


def run_for_application(node: Node, what: str, *command: str, directory: str = "") -> None:
    """Root must not follow the links that services may have laid among the data."""
    run(node, what, list(command), TOOL_TIMEOUT_S, directory, service=next(iter(node.layout.users)))


def fill_kept(node: Node, settings: Settings, former: Settings) -> None:
    """Gives each place the files that it lacks: those written before the path was kept, and then the shipped ones."""
    for path in paths_of(settings):
        sources = [f"{node.layout.data}/{LEFT_BEHIND}/{path}", f"{settings.tree}/{FIRST_CONTENT}/{path}"]
        if former.tree_name and path not in paths_of(former) and not leads_through_link(former.tree, path):
            sources.insert(1, f"{former.tree}/{path}")
        is_file = is_kept_file(path, settings.keep or []) and not any(map(os.path.isdir, sources))
        is_file |= any(os.path.isfile(source) for source in sources)
        run_for_application(node, f"keep: the preparation of {path}", "sh", "-c", FILL,
                            "file" if is_file else "directory", f"{node.layout.data}/{KEPT}/{path}", *sources)


def find_written(node: Node, former: Settings, settings: Settings) -> list[str]:
    """The files that programs have written to the tree of `former`, and that `settings` would not keep."""
    known = node.state.trees.get(former.tree_name, Tree())
    if not known.bundle or former.tree_name == settings.tree_name or not os.path.exists("manifests/" + known.bundle):
        return []
    shipped, kept, found = {entry.path: entry.digest for entry in entries(known.bundle)}, paths_of(settings), []

    def counts(path: str) -> bool:
        is_built = any(os.path.lexists(f"{node.layout.builds}{key}/{path}") for key in known.builds)
        return path not in kept and not TRANSIENT.fullmatch(os.path.basename(path)) and (
            path in shipped or not is_built)

    for parent, directories, names in os.walk(former.tree):
        place = (parent + "/")[len(former.tree) + 1:]
        directories[:] = [name for name in directories if counts(place + name)]
        for path in (place + name for name in names):
            with suppress(OSError):
                whole = f"{former.tree}/{path}"
                if (os.lstat(whole).st_mtime_ns > known.served_ns and not os.path.islink(whole) and counts(path)
                        and re.sub("-(wal|shm)$", "", path) not in kept
                        and not has_content(whole, shipped.get(path, ""))):
                    found.append(path)
    return sorted(found)


def describe(paths: list[str]) -> str:
    more = f" and {len(paths) - NAMED_MAX} more" * (len(paths) > NAMED_MAX)
    names = ", ".join(repr(path)[1:-1] for path in paths[:NAMED_MAX])
    return f"the application has written {names}{more} beside its code"


def refuse_to_leave_behind(node: Node, settings: Settings, occasion: Occasion) -> None:
    """Only for a workload with `keep`: updates of others have always gone on."""
    if settings.keep is not None and occasion.is_update and not occasion.may_lose_data:
        written = find_written(node, node.state.settings, settings)
        require(not written, describe(written) + ", which the new version would not have; add the paths to "
                "workload.keep, or update with --allow-data-loss")


def save_left_behind(node: Node, former: Settings, settings: Settings) -> None:
    """After the switch, so nothing may fail the update."""
    try:
        if set(paths_of(settings)) - set(paths_of(former)):
            fill_kept(node, settings, former)
        written = find_written(node, former, settings)
        for start in range(0, len(written), 500):
            run_for_application(node, "the copying of written files", "sh", "-c",
                                'mkdir -p "$0" && exec cp -P --parents -t "$0" -- "$@"',
                                f"{node.layout.data}/{LEFT_BEHIND}", *written[start:start + 500], directory=former.tree)
    except Refusal as failure:
        return node.warn(f"{failure.message}: {failure.output}; they are still in {former.tree}")
    if written:
        node.warn(f"{describe(written)}, which the new version does not have. Copies are in %d/{LEFT_BEHIND}; to get "
                  "them back and keep them, add the paths to workload.keep")
