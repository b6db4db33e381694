"""The node's directories, services and units, as the receiver's arguments and its cgroup tell them."""
from __future__ import annotations

import os
import re
from dataclasses import dataclass

from .base import digest_of, read
from .entry import LAYERS
from .passwords import Passwords, insert_passwords

GATEWAY = "memories-gateway"
DATABASE = "memories-database"
CACHE = "memories-cache"
BUILDER = 65533  # Neither Debian nor systemd gives out this id, while `nobody` may be a service's.
DATABASE_SOCKETS = "/.database/live"  # below the data directory
IMAGE_TREE = "/app"  # %p in a swarm's containers
IMAGE_DATA = "/memories/data"  # %d there
SYSTEM_DIRECTORIES = "/", "/etc", "/opt", "/srv", "/usr", "/usr/local", "/var", "/var/lib", "/var/tmp"


@dataclass(frozen=True)
class Layout:
    configuration: str
    data: str
    log: str
    advertised: str
    users: dict[str, str]  # the `user` of each service
    is_local: bool  # memories-node supervises the node, among the files of the user's own machine
    has_systemd: bool
    stem: str  # what the names of the node's units, accounts and groups come from; see sdk/kit/machine/layout.h
    address: str = ""  # %a

    @staticmethod
    def of_receiver(arguments: list[str]) -> Layout:
        """arguments: %c %d %l ADDRESS PORT %r SERVICE=USER…"""
        configuration, data, log, address, _, advertised, *users = arguments
        advertised = f"[{advertised}]" if ":" in advertised else advertised  # as the header Host has it
        unit = re.search(r"/(memories(_[a-z0-9]+)?)-memories-receiver\.service\n", read("/proc/self/cgroup"))
        return Layout(configuration, data, log, advertised, dict(user.split("=") for user in users),
                      "MEMORIES_NODE" in os.environ, bool(unit), unit[1] if unit else "memories", address)

    @property
    def app(self) -> str:
        return self.configuration + "/app"

    @property
    def shipping(self) -> str:
        return self.configuration + "/shipping"

    @property
    def trees(self) -> str:
        return self.shipping + "/trees/"

    @property
    def builds(self) -> str:
        return self.shipping + "/builds/"

    @property
    def written_directories(self) -> list[str]:
        """Where builds and commands leave their results. Each may be a file system of its own."""
        return [self.shipping, self.data, *([] if self.is_local else SYSTEM_DIRECTORIES)]

    @property
    def gateway_control(self) -> str:
        """The directory of the gateway's socket. For a unit of systemd, %c is read-only."""
        return f"/run/{self.stem}-gateway" if self.has_systemd else self.shipping + "/gateway"

    @property
    def container_table(self) -> str:
        """On a server it is in memory, since a full disk must not keep a container from starting."""
        return f"/run/{self.stem}-containers" if self.has_systemd else f"{self.shipping}/private/{LAYERS}"

    @property
    def database_sockets(self) -> str:
        """A socket's path may have only 107 bytes, and this one has to stand in a URL."""
        path = self.data + DATABASE_SOCKETS
        return path if re.fullmatch(r"[\w/.-]{,93}", path, re.ASCII) else f"/tmp/{DATABASE}-{digest_of(path)[:32]}"

    def unit(self, service: str) -> str:
        return f"{self.stem}-{service}.service"

    def expand(self, text: str, tree: str, passwords: Passwords | None = None) -> str:
        """Replaces the specifiers. tree: the path for %p. passwords: in place of the stored ones."""
        places = dict(zip("cdlrp%", (self.configuration, self.data, self.log, self.advertised, tree, "%")))
        text = text.replace("%d" + DATABASE_SOCKETS, self.database_sockets)
        text = insert_passwords(text, passwords)
        return re.sub("%([cdlrp%])", lambda match: places[match[1]], text)
