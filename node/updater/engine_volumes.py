"""On a swarm's builder: refuses a VOLUME whose files would be lost, and gives the workload's volume to its user."""
from __future__ import annotations

import json
import os
import re
import secrets
from urllib.parse import quote

from .base import Document, require
from .engine import Engine
from .engine_kept import find_owner, workbench
from .entry import visit_tree
from .node import Node
from .settings import Builder
from .volumes import TEMPORARY, absolute

LINEAGE_LABEL = "memories.lineage"  # see plugins/topologies/swarmed/volumes/volume_lineage.c


# ---- VOLUME; plugins/topologies/swarmed/images/ready_image.c checks those of archives ----

def uncovered_volumes(service: Document, image: Document) -> list[str]:
    """A mount above a VOLUME does not cover it: Docker would put a volume of the task's own on top."""
    covered = {*TEMPORARY, *map(absolute, service.get("covered", []))}
    return sorted(set(map(absolute, image["Config"].get("Volumes") or {})) - covered)


def volume_name(service: str, path: str) -> str:
    return service + re.sub(r"[^A-Za-z0-9]", "-", path)


def check_declared_volumes(builder: Builder, service: Document, image: Document) -> None:
    paths, name = uncovered_volumes(service, image), service["name"]
    if service["image"] == builder.image:
        remedy = f"keep: {json.dumps(paths)} to the workload"
    else:
        remedy = f"volumes: {json.dumps([f'{volume_name(name, path)}:{path}' for path in paths])} to the service"

    require(not paths, f"the image of service {name} has a VOLUME at {' and '.join(paths)}, whose files a swarm loses "
            f"with each task; to keep them on one node, add {remedy}; if they need not last, add "
            f"disposable: {json.dumps(paths)}")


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
        node.notes.append(f"giving the files of keep and %d to user {uid}")
    # The top comes last, so that the next shipment finishes an interrupted change.
    visit_tree(top, lambda descriptor: os.chown(f"/proc/self/fd/{descriptor}", uid, gid))
