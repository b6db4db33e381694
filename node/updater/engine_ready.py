"""On a swarm's builder: pins the tags of ready images, which it pulls, and the port of web's image.

The sender passes the pins on to the swarm.
"""
from __future__ import annotations

import base64
import json
import re
from urllib.parse import quote

from .base import Document, require
from .container_config import web_port
from .engine import Engine, EngineError
from .entering import pin_name
from .entry import Container
from .image import DENIAL, note_pin
from .node import Node
from .settings import Settings
from .tools import DIGEST


def registry_login(settings: Settings, image: str) -> dict[str, str]:
    server = image.partition("/")[0] if re.match(r"(localhost|[^/]*[.:][^/]*)/", image) else "docker.io"
    for login in settings.registries:
        if login["server"] == server:
            text = json.dumps({"username": login["username"], "password": login["password"]})
            return {"X-Registry-Auth": base64.urlsafe_b64encode(text.encode()).decode()}
    return {}


def pull_if_missing(engine: Engine, settings: Settings, reference: str) -> Document:
    """reference: has a digest."""
    if not (image := engine.find_image(reference)):
        engine.follow(f"POST /images/create?fromImage={quote(reference)}", None, registry_login(settings, reference))
        image = engine.ask(f"GET /images/{quote(reference, '/:@')}/json")
    return image or {}


def resolve_tag(engine: Engine, settings: Settings, name: str) -> str:
    """Without a pull, which would leave the tag on this node and keep the image from being removed."""
    with engine.open(f"GET /distribution/{quote(name, '/:')}/json", None, registry_login(settings, name)) as response:
        digest = str(json.load(response)["Descriptor"]["digest"])
    require(re.fullmatch(DIGEST, digest), f"Docker has reported no digest of {name}")
    return digest


def pin_port(node: Node, settings: Settings, service: Document, image: Document) -> None:
    """For ports_settle in plugins/topologies/swarmed/plan/workload_ports.c. It replaces that of the previous image."""
    if not (wanted := service.get("image_port")):
        return

    port = web_port(Container(usual_port=wanted["usual"]), image["Config"])
    with node.changing() as state:
        state.tools = {name: value for name, value in state.tools.items() if not name.startswith("port ")}
        state.tools[f"port {wanted['usual']} {service['image']} {settings.rebuilt}"] = str(port)


class ReadyImages:
    """Those of one shipment. recorded: the pins that the sender knows of, as from a previous builder."""

    def __init__(self, node: Node, settings: Settings, engine: Engine, recorded: dict[str, str]) -> None:
        self.node, self.settings, self.engine = node, settings, engine
        self.known = {**recorded, **node.state.tools}
        self.digests: dict[str, str] = {}  # by the name with a tag
        self.pulled: list[str] = []

    def pin_name(self, name: str) -> str:
        return pin_name(self.settings, Container(image=name))

    def reference_of(self, name: str) -> str:
        if "@" in name:
            return name
        if name not in self.digests:
            self.digests[name] = self.known.get(self.pin_name(name)) or resolve_tag(self.engine, self.settings, name)
        return f"{name}@{self.digests[name]}"

    def provide(self, name: str) -> Document:
        try:
            reference = self.reference_of(name)
            if not self.engine.find_image(reference):
                self.pulled.append(reference)
            return pull_if_missing(self.engine, self.settings, reference)
        except EngineError as error:
            error.message = f"the download of {name} failed: {error.message}; {self.advise(name, error.message)}"
            raise

    def advise(self, name: str, problem: str) -> str:
        if re.search(DENIAL + "|credentials", problem):
            return "check the image's name; a private image needs a login in config.registries"
        if self.pin_name(name) in self.known:
            return "if the registry no longer has the pinned digest, use the tag's current digest with --rebuild"
        return "check the image's name, and that this node can reach the registry"

    def record(self) -> None:
        for name, digest in self.digests.items():
            note_pin(self.node, self.pin_name(name), digest)
            if self.pin_name(name) not in self.known:
                self.node.notes.append(f"{name} is pinned to {digest}")

    def discard(self) -> None:
        """After a failure: the swarm removes only the images of which it has learned."""
        for reference in self.pulled:
            self.engine.remove_image(reference)
