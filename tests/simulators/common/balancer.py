"""What the clouds' load balancers have in common: they check their members, pass connections on to the healthy ones,
and follow every change late.

After each change a cloud gives `Balancers.update` all that it has:

    {"id": …,
     "addresses": […]                    at which clients connect; several balancers may share one
     "ports": [(port, member's port)],
     "check": {"port", "path", "source"} path None: a connection is enough; source: the address that checks come from
     "members": {name: {"address", "running"}}}

With machines (machines.py) checks and connections (forwarding.py) are real, and have to pass the firewalls.
Without them a member that runs is healthy. Settings:

    balancer_lag_ms      after which a new member, a removed one or a change of health counts
    balancer_check_ms    between two checks of a machine
"""

import http.client
import socket
import threading
import time

import forwarding

SETTINGS = {"balancer_lag_ms": 0, "balancer_check_ms": 250}
CHECKS_IN_A_ROW = 2  # that change a member's health
CHECK_TIMEOUT_S = 5
FOLLOW_S = 0.05


class Member:
    """`health` is what the balancer goes by: "initial", "healthy", "unhealthy", and in the end None."""

    def __init__(self, address):
        self.address, self.is_removed = address, False
        self.health, self.coming = "initial", []  # [(time, health)]

    def report(self, health, at):
        if health != (self.coming[-1][1] if self.coming else self.health):
            self.coming.append((at, health))

    def catch_up(self):
        while self.coming and self.coming[0][0] <= time.time():
            self.health = self.coming.pop(0)[1]


def passes(check, address, mark):
    """mark: sends the packets to a machine that their address is not that of."""
    with socket.socket() as connection:
        connection.settimeout(CHECK_TIMEOUT_S)
        connection.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, mark)
        try:
            connection.bind((check["source"], 0))
            connection.connect((address, check["port"]))
            if not check["path"]:
                return True
            connection.sendall(f"GET {check['path']} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n\r\n".encode())
            with http.client.HTTPResponse(connection) as answer:
                answer.begin()
                answer.read()
                return answer.status == 200
        except (OSError, http.client.HTTPException):
            return False


class Balancers:
    def __init__(self, world, has_machines, *, keeps_destination=False, fails_open=False):
        """keeps_destination: packets and checks reach a member with the balancer's address and port (Google).
        fails_open: while no member is healthy, all get connections (AWS, Google) and not none (Azure)."""
        world.settings.update({**SETTINGS, **world.settings})
        self.world, self.keeps_destination, self.fails_open = world, keeps_destination, fails_open
        self.lock = threading.RLock()
        self.described = {}  # id -> what the cloud has said
        self.members = {}    # id -> {name: Member}
        self.forwarding = forwarding.Forwarding(keeps_destination) if has_machines else None
        if has_machines:
            threading.Thread(target=self._follow, daemon=True).start()

    def update(self, balancers):
        with self.lock:
            self.described = {one["id"]: one for one in balancers}
            self.members = {identity: self._members(identity) for identity in self.described}
            for one in balancers:
                self._update_members(one)

    def health(self, identity):
        """{name: health} of a balancer's members. One that was removed is "draining" while it still counts."""
        with self.lock:
            return {name: "draining" if member.is_removed else member.health
                    for name, member in self._members(identity).items()}

    def shown(self):
        with self.lock:
            return {identity: self.health(identity) for identity in self.described}

    def _members(self, identity):
        members = self.members.get(identity, {})
        for member in members.values():
            member.catch_up()
        return {name: member for name, member in members.items() if member.health}

    def _report(self, member, health):
        member.report(health, self.world.after("balancer_lag_ms"))

    def _update_members(self, balancer):
        members = self.members[balancer["id"]]
        for name in members.keys() - balancer["members"].keys():
            members[name].is_removed = True
            self._report(members[name], None)
        for name, given in balancer["members"].items():
            member = members.get(name)
            if not member or member.is_removed or member.address != given["address"]:
                member = members[name] = Member(given["address"])
                if self.forwarding:
                    threading.Thread(target=self._watch, args=(balancer["id"], name, member), daemon=True).start()
            if not self.forwarding:
                self._report(member, "healthy" if given["running"] else "unhealthy")
            elif not given["running"] and member.health == "healthy":
                # A real machine takes longer to stop and start than its balancer to notice it; ours do not.
                member.health, member.coming = "unhealthy", []

    # ---- With machines ----

    def _check(self, balancer, member):
        if not balancer["addresses"] or not balancer["check"]:
            return False
        self.forwarding.add_source(balancer["check"]["source"])
        if not self.keeps_destination:
            return passes(balancer["check"], member.address, 0)
        mark = self.forwarding.route_to(member.address)
        return mark is not None and passes(balancer["check"], balancer["addresses"][0], mark)

    def _watch(self, identity, name, member):
        results = []
        while True:
            with self.lock:
                if member.is_removed or self.members.get(identity, {}).get(name) is not member:
                    return
                balancer = self.described[identity]
                if len(results) == CHECKS_IN_A_ROW and len(set(results)) == 1:
                    is_healthy = results[0] and balancer["members"][name]["running"]
                    self._report(member, "healthy" if is_healthy else "unhealthy")
            time.sleep(self.world.settings["balancer_check_ms"] / 1000)
            results = [*results, self._check(balancer, member)][-CHECKS_IN_A_ROW:]

    def _in_use(self, identity):
        members = self._members(identity).values()
        healthy = [one.address for one in members if one.health == "healthy"]
        return healthy or [one.address for one in members if self.fails_open and one.health == "unhealthy"]

    def _follow(self):
        while True:
            with self.lock:
                in_use = [(one["addresses"], one["ports"], self._in_use(identity))
                          for identity, one in self.described.items()]
            self.forwarding.apply(in_use)
            time.sleep(FOLLOW_S)
