"""Names what containers lose: files in their writable layers, and volumes that an update no longer mounts."""
from __future__ import annotations

import os
import re
import stat
from contextlib import suppress
from pathlib import PurePath

from .base import Document, read
from .entering import entry_for
from .entry import KEPT, VOLUMES, read_image_config
from .kept import DATABASE_FILE, TRANSIENT, UPLOADS, list_names, walk
from .node import Node
from .settings import Settings
from .volumes import KEPT_INSIDE, VOLUMES_INSIDE, volumes_of

# Programs and their entrypoints write here at each start.
SCRATCH = re.compile(r"(tmp|run|etc|dev|proc|sys|var/(cache|log|run|tmp|lock))$|(.*/)?(\.?cache|tmp|logs?|sessions)$")
LAYER_FILES_MAX = 50000  # how many files of each container a status reads
DATABASE_MARKS = "PG_VERSION", "ibdata1", "WiredTiger", "dump.rdb"
ADVICE = "add the paths to volumes, or to workload.keep"


def may_be_data(path: str, _is_directory: bool) -> bool:
    return not SCRATCH.match(path) and not TRANSIENT.fullmatch(os.path.basename(path))


def is_data(path: str) -> bool:
    name = os.path.basename(path)
    return bool(DATABASE_FILE.fullmatch(name) or name in DATABASE_MARKS or UPLOADS.search(path))


def is_disposable(node: Node, service: str, path: str) -> bool:
    container = node.state.settings.containers.get(service)
    return any(PurePath("/", path).is_relative_to(each) for each in (container.disposable if container else []))


def find_in_layers(node: Node) -> list[str]:
    """The files that the services' containers have written, as "SERVICE:/PATH", and a remark if a search ends early.

    A layer also has a device for each deleted file, and a copy of each one that has only got another owner or mode.
    """
    found, table = [], node.layout.container_table
    for number in os.listdir(table) if os.path.isdir(table) else []:
        with suppress(OSError):
            service, layer = read(f"{table}/{number}/name"), f"{table}/{number}/layer"
            started_ns = os.lstat(layer).st_mtime_ns
            for count, path in enumerate(walk(layer, may_be_data)):
                if count == LAYER_FILES_MAX:
                    found.append(f"{service}:(more than {count} files, not all checked)")
                    break

                info = os.lstat(f"{layer}/{path}")
                is_written = stat.S_ISREG(info.st_mode) and info.st_size and info.st_mtime_ns >= started_ns
                if is_written and not is_disposable(node, service, path):
                    found.append(f"{service}:/{path}")
    return found


def describe_data(files: list[str]) -> str:
    data = [file for file in files if is_data(file)]
    return f"the containers have written {list_names(data)} outside of their volumes" if data else ""


def report_layers(node: Node) -> Document:
    """As report_written. Only what looks like a database or an upload makes a backup incomplete."""
    files, report = find_in_layers(node), {}
    if text := describe_data(files):
        report["message"] = f"{text}, so these files will be lost at the next restart; {ADVICE}"
    if others := [file for file in files if not is_data(file)]:
        report["caches"] = f"{list_names(others)}, which will be lost at the next restart; if they hold data, {ADVICE}"
    return report


def mounted_places(node: Node, settings: Settings) -> dict[str, str]:
    """Each place below the data directory, with a path at which a service has it."""
    places = {}
    for name in settings.containers:
        entry = entry_for(node, settings, settings.services[name], False)
        config: Document = {}
        with suppress(OSError, ValueError):
            config = read_image_config(entry.image)

        for volume in volumes_of(entry, config):
            place = volume.place.replace(KEPT_INSIDE, KEPT, 1).replace(VOLUMES_INSIDE, VOLUMES, 1)
            places[place] = f"{name}:{os.path.normpath(volume.path)}"
    return places


def warn_of_container_data(node: Node, settings: Settings) -> None:
    """Before the switch to these settings."""
    previous, coming = node.state.settings, mounted_places(node, settings)
    for place, path in mounted_places(node, previous).items():
        with suppress(OSError):
            stays_kept = place.startswith(KEPT) and not settings.has_contained_application and settings.tree_name
            if place not in coming and not stays_kept and os.listdir(f"{node.layout.data}/{place}"):
                node.warn(f"the volume at {path} is no longer mounted; its files stay in %d/{place}")

    if text := describe_data(find_in_layers(node)):
        node.warn(f"{text}; these files are lost whenever their service restarts. To prevent that, {ADVICE}")
