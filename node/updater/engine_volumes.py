"""For a swarm's builder: finds each VOLUME whose files would be lost, and gives the workload's volume to its user."""
from __future__ import annotations

import json
import os
import re
import secrets
from urllib.parse import quote

from .base import Document, parse
from .engine import Engine
from .engine_kept import find_owner, unkept_volumes, workbench
from .entering import entry_for
from .entry import read_image_config, visit_tree
from .node import Node
from .settings import Builder
from .volumes import TEMPORARY, absolute

LINEAGE_LABEL = "memories.lineage"  # see plugins/topologies/swarmed/volumes/volume_lineage.c


# ---- VOLUME; plugins/topologies/swarmed/images/ready_image.c checks those of archives ----

def volume_name(service: str, path: str) -> str:
    return service + re.sub(r"[^A-Za-z0-9]", "-", path)


def describe_lost_volumes(builder: Builder, service: Document, declared: Document | None) -> str:
    """Empty if there is none. A mount above a VOLUME does not cover it: Docker puts a task's own volume on top."""
    covered, name = {*TEMPORARY, *map(absolute, service.get("covered", []))}, service["name"]
    if not (paths := sorted(set(map(absolute, declared or {})) - covered)):
        return ""

    if service["image"] == builder.image:
        remedy = f"keep: {json.dumps(paths)} to the workload"
    else:
        remedy = f"volumes: {json.dumps([f'{volume_name(name, path)}:{path}' for path in paths])} to the service"
    return (f"the image of service {name} has a VOLUME at {' and '.join(paths)}, whose files a swarm loses whenever "
            f"a task is replaced; to keep the files on one node, add {remedy}; if they are temporary, add "
            f"disposable: {json.dumps(paths)}")


def foresee_lost_volumes(node: Node, shipment: Document) -> Document:
    """On a standalone, by its own images: the builder that succeeds it may get this shipment only in the pause."""
    builder, settings = parse(Builder, shipment["engine"], keep=shipment.get("keep") or []), node.state.settings
    for service in builder.services:
        present, container = settings.services.get(service["name"]), settings.containers.get(service["name"])
        source = container.source if container else ""
        if not present or not (source or settings.has_image) or service.get("image") != (source or builder.image):
            continue

        config = read_image_config(entry_for(node, settings, present, False).image)
        declared = config.get("Volumes") if source else unkept_volumes(builder, config)
        if problem := describe_lost_volumes(builder, service, declared):
            return {"message": problem}
    return {}


# ---- The owner of the workload's volume ----

def give_volume(node: Node, engine: Engine, builder: Builder, image: Document) -> None:
    """Docker sets an owner only in an empty volume, and only if the image has its directory, as a built one does."""
    volume = engine.find(f"GET /volumes/{quote(builder.volume)}")
    if not volume and builder.image:
        return

    with workbench(engine, image["Id"], []) as container:
        uid, gid = find_owner(engine, container, builder.user or image["Config"].get("User") or "")
    if not uid:  # Root can write anyway, and its entrypoint may have chosen other owners.
        return

    volume = volume or engine.ask("POST /volumes/create",
                                  {"Name": builder.volume, "Labels": {LINEAGE_LABEL: secrets.token_hex(8)}})
    top = volume["Mountpoint"]
    if volume["Driver"] != "local" or volume.get("Options") or os.stat(top).st_uid == uid:
        return

    if os.listdir(top):
        node.notes.append(f"changing the owner of the files in workload.keep and the data directory %d to user {uid}")
    # The top comes last, so that the next shipment finishes an interrupted change.
    visit_tree(top, lambda descriptor: os.chown(f"/proc/self/fd/{descriptor}", uid, gid))
