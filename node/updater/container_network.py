"""A container's own network. It changes nothing in the node's.

    eth0   leads outside by slirp4netns, which runs under the service's account
    eth1   leads to a hub: a namespace that routes, and lasts while a container holds it open. The other containers
           are there, and the clients of the node's ports come from there, by port_relay.py
    lo     has the node's database and its like, by another relay

Each container has an address for its own connections. A service also has one for its name, which two versions share
while they overlap: the hub's first route for it counts, and ends with its container.
"""
from __future__ import annotations

import os
import re
import socket
import stat
import subprocess
import time
from contextlib import suppress
from pathlib import Path
from typing import Callable

from .base import Refusal, read, require, spawn
from .entry import USUAL_PATH, Entry, Published
from .kernel import in_network, mount
from .port_relay import Relay, bind_port, listening_ports, open_socket_tables

SERVICES, CONTAINERS, OUTSIDE = "10.89.0.", "10.89.1.", "10.89.2."
HUB = CONTAINERS + "254"
NOBODY = 65534
TUN = "/dev/net/tun"
DRAIN_S = 2


def tool_variables() -> dict[str, str]:
    return {"PATH": os.environ.get("PATH", os.defpath) + ":" + USUAL_PATH}


def make_namespaces(account: tuple[int, int] | None = None) -> tuple[int, int]:
    """Descriptors of a new network, and of its user namespace. account: the root of a new user namespace for it."""
    words = ["unshare", *["--user"] * bool(account), "--net", "sh", "-c", "echo; read -r _"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=tool_variables()) as holder:
        require(holder.stdout and holder.stdout.readline(), "can't create the namespaces of the container's network")
        for name, number in zip(("uid_map", "gid_map"), account or ()):
            Path(f"/proc/{holder.pid}/{name}").write_text(f"0 {number} 1")
        return os.open(f"/proc/{holder.pid}/ns/net", os.O_RDONLY), os.open(f"/proc/{holder.pid}/ns/user", os.O_RDONLY)


def path_of(descriptor: int) -> str:
    return f"/proc/{os.getpid()}/fd/{descriptor}"


def run_ip(*lines: str) -> None:
    result = subprocess.run(["ip", "-batch", "-"], input="\n".join(lines) + "\n", env=tool_variables(), text=True,
                            capture_output=True)
    require(not result.returncode, f"can't set up the container's network: {' '.join(result.stderr.split())}")


def set_kernel(name: str, value: str) -> None:
    Path("/proc/sys/net", name).write_text(value)


def open_tun() -> None:
    """Some machines keep the device from all but root. Only this mount namespace gets the other one."""
    if not os.path.exists(TUN) or not os.stat(TUN).st_mode & stat.S_IWOTH:
        with suppress(OSError):
            mount("memories", os.path.dirname(TUN), "tmpfs", 0, "mode=755")
            os.mknod(TUN, stat.S_IFCHR, os.makedev(10, 200))
            os.chmod(TUN, 0o666)


class Network:
    def __init__(self, entry: Entry, number: int, has_ids: bool) -> None:
        self.entry, self.link, self.address = entry, f"c{number}", f"{CONTAINERS}{number}"
        self.has_ids = has_ids
        account = (entry.uid, entry.gid) if entry.uid else (NOBODY, NOBODY)
        self.namespace, self.users = make_namespaces(account if has_ids else None)
        self.hub = -1
        self.inward = Relay(self.link)

    # ---- Names ----

    def address_of(self, service: str) -> str:
        return f"{SERVICES}{self.entry.peers.index(service) + 1}"

    @property
    def hostname(self) -> str:
        return self.entry.service if self.entry.is_service else f"{self.entry.service[:50]}-{self.link}"

    def files(self) -> dict[str, str]:
        entry = self.entry
        hosts = ["127.0.0.1 localhost", "::1 localhost ip6-localhost",
                 *(f"{self.address_of(name)} {name}" for name in entry.peers),
                 f"{entry.node_address} host.containers.internal host.docker.internal"]
        if not entry.is_service:
            hosts.append(f"{self.address} {self.hostname}")

        resolver = [f"nameserver {OUTSIDE}3"]
        with suppress(OSError):
            resolver += re.findall(r"(?m)^search .*", read("/etc/resolv.conf"))
            hosts += [line for line in read("/etc/hosts").splitlines() if re.match(r"(?!127\.|::1\s)[\da-f]", line)]

        return {"/etc/hosts": "\n".join(hosts) + "\n", "/etc/resolv.conf": "\n".join(resolver) + "\n",
                "/etc/hostname": self.hostname + "\n", "/run/.containerenv": ""}

    # ---- Links ----

    def join(self, hub: int | None, members: list[int]) -> None:
        """members: the numbers of the other containers. A killed one may have left its link."""
        self.hub = make_namespaces()[0] if hub is None else hub
        own = [self.address, *[self.address_of(self.entry.service)] * self.entry.is_service]

        def in_hub() -> None:
            set_kernel("ipv4/ip_forward", "1")
            for _, name in socket.if_nameindex():
                if re.fullmatch(r"c\d+", name) and int(name[1:]) not in members:
                    with suppress(Refusal):
                        run_ip(f"link delete {name}")
            run_ip(f"link add {self.link} type veth peer name eth1 netns {path_of(self.namespace)}",
                   f"address add {HUB}/32 dev {self.link}", f"link set {self.link} up",
                   *(f"route append {address}/32 dev {self.link}" for address in own))

        def in_container() -> None:
            set_kernel("ipv4/ip_unprivileged_port_start", "0")
            with suppress(OSError):
                set_kernel("ipv4/ping_group_range", "0 2147483647")
            run_ip("link set lo up", *(f"address add {address}/32 dev eth1" for address in own), "link set eth1 up",
                   f"route add {SERVICES}0/23 via {HUB} dev eth1 onlink src {self.address}")

        in_network(self.hub, in_hub)
        in_network(self.namespace, in_container)

    def lead_outside(self) -> subprocess.Popen[bytes]:
        """slirp4netns ends with this process. It inherits the blocked signals, and so outlasts a graceful stop."""
        open_tun()
        ready, ready_end = os.pipe()
        lifeline_end, _ = os.pipe()
        words = ["nsenter", f"--user=/proc/self/fd/{self.users}"] if self.has_ids else []
        words += ["slirp4netns", "--configure", f"--cidr={OUTSIDE}0/24", "--mtu=65520", "--disable-host-loopback",
                  "--enable-sandbox", "--enable-seccomp", *["--enable-ipv6"] * (":" in self.entry.node_address),
                  f"--ready-fd={ready_end}", f"--exit-fd={lifeline_end}", "--netns-type=path",
                  f"/proc/self/fd/{self.namespace}", "eth0"]

        with open("stage/slirp.log", "w+") as log:
            slirp = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=log, cwd="/",
                                     pass_fds=[self.namespace, self.users, ready_end, lifeline_end],
                                     env=tool_variables(), start_new_session=True)
            os.close(ready_end)
            os.close(lifeline_end)
            if not os.read(ready, 1):
                said = [line for line in read(log.name).splitlines() if not line.startswith("WARNING")]
                raise Refusal(422, f"slirp4netns has failed: {'; '.join(said)}")
        os.close(ready)
        return slirp

    def leave(self) -> None:
        """The program's last bytes may still be on their way."""
        deadline = time.monotonic() + DRAIN_S
        while self.inward.open_ends and time.monotonic() < deadline:
            time.sleep(0.01)

        with suppress(OSError, Refusal):
            in_network(self.hub, lambda: run_ip(f"link delete {self.link}"))

    # ---- Ports ----

    def reach_node(self) -> None:
        """The database and its like have the same addresses within the container."""
        outward = Relay()
        for address, port in self.entry.node_ports:
            outward.add(in_network(self.namespace, lambda: bind_port(address, port)), (address, port))
        if self.entry.node_ports:
            spawn(outward.run)

    def publish(self, ports: list[Published], on_ready: Callable[[], None]) -> None:
        """on_ready: when others reach any port.

        Connections come from the hub, since programs trust their own host: PostgreSQL's image asks for no password.
        """
        tables, is_ready = in_network(self.namespace, open_socket_tables), False
        for each in ports:
            target = self.address_of(self.entry.service), each.target
            self.inward.add_when_listening(bind_port(each.address or self.entry.listens_at, each.port), target)

        def look() -> bool:
            nonlocal is_ready
            listening = listening_ports(tables)
            self.inward.release_held(listening)
            if not is_ready and any(listening.values()):
                is_ready = True
                on_ready()
            return is_ready and not self.inward.held

        in_network(self.hub, lambda: spawn(self.inward.run, look))
