"""Decides what a program of an image gets of the node. The result is the entry that container.py reads."""
from __future__ import annotations

import os
import re
from contextlib import suppress
from dataclasses import replace
from functools import lru_cache
from pathlib import PurePath

from .base import digest_of, require
from .entry import IMAGE, LAYERS, Container, Entry
from .layout import BUILDER, CACHE, DATABASE, GATEWAY
from .manifest import entries
from .node import Node
from .settings import Service, Settings


def pin_name(settings: Settings, container: Container) -> str:
    """Among the choices of tools.py, which the sender and the data keep too."""
    return f"image {container.image} {settings.rebuilt}".strip()


def key_of(node: Node, settings: Settings, container: Container) -> str:
    """The name of a ready image among the builds."""
    return digest_of([IMAGE, container.archive or node.state.tools.get(pin_name(settings, container))])[:32]


def keys_of(node: Node, settings: Settings) -> list[str]:
    return sorted({key_of(node, settings, container) for container in settings.ready_images})


def text_of(service: Service) -> str:
    """All in which a service may name the node's paths. Stamps depend on it."""
    container = service.container
    further = [*container.volumes, *(container.entrypoint or [])] if container else []
    return "\0".join([*service.command, *service.environment.values(), service.directory, *further])


def paths_below(top: str, text: str) -> set[str]:
    return {os.path.normpath(path) for path in re.findall(re.escape(top) + r"(?![\w.-])[\w./-]*", text)}


def shipped_at(settings: Settings, source: str, target: str) -> dict[str, str]:
    """The node's path for each path at or below `target`, if that stands for `source`."""
    if settings.tree_name and PurePath(source).is_relative_to(settings.tree):
        return {target: source} if os.path.exists(source) else {}

    paths = [PurePath(os.path.normpath(file.path)) for file in settings.files if file.service != GATEWAY]
    return {str(target / path.relative_to(source)): str(path) for path in paths if path.is_relative_to(source)}


def mounted_files(container: Container) -> list[list[str]]:
    """The source and the target of each volume that is a shipped file or directory."""
    return [volume.split(":")[:2] for volume in container.volumes if volume.startswith("/")]


def check_volumes(settings: Settings) -> None:
    for name, container in settings.containers.items():
        for source, target in mounted_files(container):
            require(shipped_at(settings, source, target), f"{name}: the source of the volume at {target} is neither in "
                    "workload.files nor in workload.directory; check the path and the ignore file")


def loopback_ports(service: Service, settings: Settings) -> list[tuple[str, int]]:
    """Those of `database`, `cache` and `uses`. Any other one may be the image's own."""
    texts = [service.environment.get("MEMORIES_SERVER_URL", "")]
    if cache := settings.services.get(CACHE):
        texts.append("@127.0.0.1:" + cache.environment["PORT"])
    if database := settings.services.get(DATABASE):
        variables = database.environment
        texts += [variables.get("MEMORIES_POSTGRES", ""), "@127.0.0.1:" + variables.get("PGPORT", "")]

    found = re.findall(r"[@/](127(?:\.\d{1,3}){3}):(\d{1,5})\b", "\0".join(texts))
    return sorted({(address, int(port)) for address, port in found})


@lru_cache(maxsize=256)
def digest_below(bundle: str, path: PurePath) -> tuple[str, bool]:
    """Of the bundle's entries at or below the path, and whether that is a file. A bundle never changes."""
    files = [each for each in entries(bundle) if PurePath(each.path).is_relative_to(path)]
    return digest_of([each.line() for each in files]), len(files) == 1 and files[0].is_file


def content_at(settings: Settings, volume: str) -> str:
    """The volume with a digest of its shipped files in place of their tree, unless a build may add to them."""
    source, _, target = volume.partition(":")
    if not settings.tree_name or not PurePath(source).is_relative_to(settings.tree):
        return volume

    path = PurePath(source).relative_to(settings.tree)
    with suppress(OSError):
        digest, is_file = digest_below(settings.trees[settings.tree_name], path)
        if is_file or settings.has_image or not (settings.build or settings.release or settings.commands):
            return f"{digest}:{target}"
    return volume


def with_contents(settings: Settings, service: Service) -> Service:
    """For its stamp: a ready image is restarted when the files that it gets change, and not for each version."""
    container = service.container
    if not container or not container.source:
        return service
    volumes = [content_at(settings, volume) for volume in container.volumes]
    return replace(service, container=replace(container, volumes=volumes))


def entry_for(node: Node, settings: Settings, service: Service, in_data: bool) -> Entry:
    layout, container = node.layout, service.container
    account = node.accounts.of_service.get(service.name)
    groups = node.accounts.groups_of(account) if account else []
    sockets = layout.database_sockets
    entry = Entry(f"{settings.tree}/{IMAGE}", service.name, layout.container_table,
                  f"{layout.shipping}/private/{LAYERS}", layout.data,
                  [layout.configuration, layout.data, layout.log, *[sockets] * (not sockets.startswith(layout.data))],
                  settings.keep or [], node.accounts.uid_of(service.name), account.pw_gid if account else os.getgid(),
                  [*groups, BUILDER] if account else [], layout.has_systemd, in_data=in_data)
    if not container:
        return entry

    text = "\0".join([*service.command, *service.environment.values(), *(container.entrypoint or [])])
    shared = [sockets] * (sockets in text)
    if container.is_workloads:
        rest = text.replace(sockets, "") + layout.data * in_data
        shared = [path for path in (layout.data, layout.log) if paths_below(path, rest)] + shared

    shipped: dict[str, str] = {}
    for source, target in [*((path, path) for path in paths_below(layout.configuration, text)),
                           *mounted_files(container)]:
        shipped.update(shipped_at(settings, source, target))

    image = f"{node.layout.builds}{key_of(node, settings, container)}/{IMAGE}" if container.source else entry.image
    return replace(entry, image=image, shared=shared, keep=entry.keep if container.is_workloads else [], groups=groups,
                   container=container, shipped=shipped, peers=sorted(settings.containers),
                   node_address=layout.advertised.strip("[]"), node_ports=loopback_ports(service, settings),
                   listens_at=layout.address if layout.address.startswith("127.") else "")
