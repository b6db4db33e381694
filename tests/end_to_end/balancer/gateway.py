"""memories-gateway with the real HAProxy, as docs/internals/gateway.md describes it."""
import contextlib
import glob
import http.client
import json
import os
import select
import shutil
import signal
import socket
import ssl
import struct
import subprocess
import tempfile
import unittest
import unittest.mock

from gateway_parts import PATIENCE_S, PROGRAM, PROXY_SIGNATURE, SERVER, Gateway, Load, Pending, Resolver, Target
from gateway_parts import TlsTarget, bind, kill_and_await, make_pair, wait_until

REQUEST = b"POST / HTTP/1.1\r\nHost: shop\r\nContent-Length: 2\r\n\r\n{}"
SHORTEST_BALANCER_MEMORY_S = 60  # Google's
KEEP_ALIVE_TIMER = "02"  # in /proc/net/tcp
FORWARDING = ("Forwarded", "Forwarded-For", "X-Forwarded", "X-Forwarded-For", "X-Forwarded-Proto", "X-Forwarded-Port",
              "X-Forwarded-Host", "X-Forwarded-Ssl", "X-Forwarded-Prefix", "X-Original-Forwarded-For", "X-Real-IP",
              "Client-IP", "True-Client-IP", "CF-Connecting-IP", "X-Original-URL", "X-Scheme", "SCRIPT-NAME", "Proxy")
FORGED = {**{name.replace("-", sign): "forged" for name in FORWARDING for sign in "-_."},
          "Connection": "X-Forwarded-For, forged", "Api_Key": "kept", "X-Hostname": "kept"}


def seconds_until_probe(port, client_port):
    """Of the gateway's end of a connection. None: it has no such timer now."""
    with open("/proc/net/tcp", encoding="ascii") as table:
        for _, local, remote, _, _, timer, *_ in map(str.split, table):
            kind, _, ticks = timer.partition(":")
            if (local[-4:], remote[-4:], kind) == (f"{port:04X}", f"{client_port:04X}", KEEP_ALIVE_TIMER):
                return int(ticks, 16) / os.sysconf("SC_CLK_TCK")
    return None


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.directory = directory.name
        self.port = self.reserve_port()

    def reserve_port(self):
        reserved = bind("0.0.0.0", 0)
        self.addCleanup(reserved.close)
        return reserved.getsockname()[1]

    def target(self, name, host="127.0.0.1", port=None, **options):
        target = Target(name, host, port or self.reserve_port(), **options)
        self.addCleanup(target.kill)
        return target

    def route(self, *targets, **settings):
        return {"port": self.port, "public_port": 80, "targets": [each.address for each in targets], **settings}

    def start(self, *options, program=PROGRAM):
        self.gateway = Gateway(self.directory, *options, program=program)
        self.addCleanup(self.stop)
        return self.gateway

    def serve(self, *targets, options=(), **settings):
        self.start(*options).set(self.route(*targets, **settings))
        self.gateway.await_route(working=len(targets))
        return self.gateway

    def stop(self):
        self.gateway.process.send_signal(signal.SIGTERM)
        self.gateway.process.send_signal(signal.SIGINT)
        self.assertEqual(self.gateway.process.wait(PATIENCE_S), 0, self.gateway.log())
        print(self.id(), self.gateway.log(), *self.gateway.logged()[-5:], sep="\n")
        self.assertFalse([name for name in os.listdir(self.directory) if "tmp" in name or name == "control"])

    def connect(self, port=None):
        connection = http.client.HTTPConnection("127.0.0.1", port or self.port, timeout=PATIENCE_S)
        self.addCleanup(connection.close)
        return connection

    def send(self, *arguments, **options):
        return Pending(self.connect(), *arguments, **options)

    def ask(self, *arguments, **options):
        pending = self.send(*arguments, **options)
        answer = pending.answer()
        pending.connection.close()
        return answer

    def raw(self, data=b"", port=None, source="127.0.0.1"):
        connection = socket.create_connection(("127.0.0.1", port or self.port), PATIENCE_S, (source, 0))
        self.addCleanup(connection.close)
        connection.sendall(data)
        return connection

    def read_all(self, connection):
        connection.shutdown(socket.SHUT_WR)
        with connection, connection.makefile("rb") as stream:
            return stream.read()

    def assert_vouches(self, answer, client, scheme, port):
        """For the answer to a request with FORGED."""
        self.assertEqual([answer["x-forwarded-" + name] for name in ("for", "proto", "port")],
                         [[client], [scheme], [str(port)]])
        self.assertNotIn("forged", str(answer))
        self.assertEqual(answer["api_key"] + answer["x-hostname"], ["kept", "kept"])

    def assert_echoes(self, connection, data=b"ping\n"):
        connection.sendall(data)
        self.assertEqual(connection.recv(100), data)

    def assert_follows_the_primary(self):
        gateway, port = self.gateway, self.reserve_port()
        pair = gateway.write("manager.pem", make_pair("manager"))
        targets = [self.target("a", "127.0.0.2").start(), self.target("b", "127.0.0.3").start()]
        first, second = managers = [TlsTarget(each.name, each.host, port, pair) for each in targets]
        second.is_ready = False
        for manager in managers:
            self.addCleanup(manager.start().kill)
        route = self.route(*targets, protocol="tcp", check="/ready", primary_check_port=port)
        gateway.set(route)
        gateway.await_route(targets=2, working=1)
        self.assertEqual({self.ask()["name"] for _ in range(4)}, {"a"})
        older = self.raw()
        self.assert_echoes(older)
        gateway.set({**route, "public_port": 81}, hold_s=100)  # starts a second HAProxy
        gateway.await_route(port=81, working=1)
        newer = self.raw()
        self.assert_echoes(newer)
        self.assert_echoes(older)

        first.is_ready = False
        for session in older, newer:
            with contextlib.suppress(ConnectionResetError):
                self.assertEqual(session.recv(1), b"")
        pending = self.send("POST")
        gateway.await_route(working=0, held=1)
        second.handshake_delay_s = 1.2  # a new primary is busy
        second.is_ready = True
        self.assertEqual(pending.answer()["name"], "b")
        self.assertEqual([each.checks for each in targets], [0, 0])


class Protocols(Case):
    def test_http_tells_who_asks(self):
        target = self.target("a").start()
        self.start()
        for protocol, public_port in ("auto", 80), ("http", 81):
            self.gateway.set(self.route(target, protocol=protocol, public_port=public_port))
            self.gateway.await_route(port=public_port, working=1)
            self.assert_vouches(self.ask(headers=FORGED), "127.0.0.1", "http", public_port)
            self.assertEqual(self.ask("POST", body=bytes(3 << 20))["bytes"], 3 << 20)

    def test_auto_passes_other_protocols(self):
        self.serve(self.target("a").start())
        for data in b"\x16\x03\x01 hello\n", b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n", b"PING\r\n", b"GET key\r\n":
            self.assertEqual(self.read_all(self.raw(data)), data)
        large = b"GET / HTTP/1.1\r\nX-Forwarded-For: 192.0.2.1\r\nLarge: " + b"x" * 16300
        self.assertRegex(self.raw(large).recv(100), rb"^HTTP/1.1 4")

    def test_auto_passes_a_silent_client(self):
        target = self.target("a", reads_proxy=True).start()
        gateway = self.serve(target, proxy_protocol=True)
        with gateway.command("hold") as hold:
            self.assertEqual(hold.readline(), "held\n")
            silent = self.raw()
            gateway.await_route(held=1)
        self.assert_echoes(silent)

    def test_websockets_pass_even_in_a_drain(self):
        self.serve(self.target("a").start(), protocol="http").tell("drain")
        connection = self.raw(b"GET /upgrade HTTP/1.1\r\nHost: shop\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
                              b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
        self.assertRegex(connection.recv(1000), rb"(?is)^HTTP/1.1 101.*connection: upgrade")
        self.assert_echoes(connection)

    def test_a_client_that_closes_its_half_gets_the_answer(self):
        target, ports = self.target("a").start(), {name: self.reserve_port() for name in ("auto", "http", "tcp")}
        self.start().set(*(self.route(target, port=port, public_port=port, protocol=name)
                           for name, port in ports.items()))
        for name, port in ports.items():
            self.gateway.await_route(port=port, working=1)
            answers = [self.read_all(self.raw(REQUEST, port))[:12] for _ in range(100)]
            self.assertEqual(answers.count(b"HTTP/1.1 200"), 100, name)

    def test_a_silent_client_is_probed_before_a_balancer_forgets_it(self):
        self.serve(self.target("a").start())
        connection = self.raw()
        self.assert_echoes(connection)
        left_s = wait_until(lambda: seconds_until_probe(self.port, connection.getsockname()[1]))
        self.assertLessEqual(left_s, SHORTEST_BALANCER_MEMORY_S / 2)

    def test_proxy_protocol_on_both_sides(self):
        self.serve(self.target("a", reads_proxy=True).start(), options=("--proxy-from", "127.0.0.9"),
                   proxy_protocol=True, check="/ready")
        header = PROXY_SIGNATURE + struct.pack("!BBH4B4BHH", 0x21, 0x11, 12, 192, 0, 2, 7, 192, 0, 2, 8, 1234, 80)
        answer = self.read_all(self.raw(header + REQUEST, source="127.0.0.9"))
        self.assertIn(b'"client": "192.0.2.7"', answer)
        self.assertIn(b'"x-forwarded-for": ["192.0.2.7"]', answer)
        self.assertEqual(self.ask()["client"], "127.0.0.1")


class Targets(Case):
    def test_requests_wait_for_a_target(self):
        target = self.target("a")
        self.start().set(self.route(target))
        self.gateway.await_route(targets=1, working=0)
        for _ in range(2):
            pending, connection = [self.send("POST", body=b"{}") for _ in range(20)], self.raw(b"\0ping\n")
            self.gateway.await_route(held=21)
            target.start()
            self.assertEqual([each.answer()["status"] for each in pending], [200] * 20)
            self.assertEqual(self.read_all(connection), b"\0ping\n")
            target.kill()
        self.assertEqual(len(target.requests), 40)

    def test_the_wait_has_an_end(self):
        self.start().set(self.route(), hold_s=1)
        self.gateway.await_route(targets=0)
        self.assertEqual(self.ask()["status"], 503)

    def test_no_request_of_a_quiet_route_is_sent_twice(self):
        target = self.target("a").start()
        self.serve(target)
        kept = self.connect()
        for method in "GET", "POST", "PUT", "DELETE":
            self.assertEqual(Pending(kept).answer()["status"], 200)
            self.assertEqual(Pending(kept, method, "/mute").answer()["status"], 502)
            self.assertEqual(target.requests.count((method, "/mute")), 1)

    def test_a_read_survives_one_of_the_targets_behind_a_name(self):
        resolver, port = Resolver(), self.reserve_port()
        first, second = self.target("a", "127.0.0.2", port).start(), self.target("b", "127.0.0.3", port).start()
        resolver.addresses = [first.host]
        self.start().set({"port": self.port, "targets": [f"tasks.shop:{port}"]}, resolver=resolver.address)
        self.gateway.await_route(working=1)
        pending = self.send("GET", "/slow")
        wait_until(lambda: first.requests)
        resolver.addresses = [first.host, second.host]
        self.gateway.await_route(working=2)
        second.may_answer.set()
        first.kill()
        self.assertEqual(pending.answer()["name"], "b")

    def test_dead_targets_are_passed_over(self):
        targets = [self.target(name).start() for name in "abc"]
        self.serve(*targets)
        kept = self.connect()
        self.assertEqual({Pending(kept, "POST").answer()["name"] for _ in range(30)}, set("abc"))
        targets[0].kill()
        targets[1].kill()
        self.assertEqual({Pending(kept, "POST").answer()["name"] for _ in range(6)}, {"c"})

    def test_restarts_under_a_hold(self):
        target = self.target("a").start()
        gateway = self.serve(target, check="/ready")
        with Load("5 restarts under a hold", self.connect) as load:
            for _ in range(5):
                with gateway.command("hold") as hold:
                    self.assertEqual(hold.readline(), "held\n")
                    target.kill()
                    gateway.await_route(held=4, working=0)
                    target.is_ready, target.checks, target.requests = False, 0, []
                    target.start()
                wait_until(lambda: target.checks >= 2)
                self.assertEqual(target.requests, [])
                target.is_ready = True
                load.advance()

    def test_a_hold_waits_for_open_requests_and_uses_fallbacks(self):
        target, fallback = self.target("a").start(), self.target("b").start()
        gateway = self.start()
        gateway.set(self.route(target, fallbacks=[fallback.address]))
        gateway.await_route(working=2)
        self.assertEqual({self.ask()["name"] for _ in range(5)}, {"a"})
        pending = self.send("POST", "/slow")
        wait_until(lambda: ("POST", "/slow") in target.requests)
        with gateway.command("hold") as hold:
            gateway.await_route(working=1)
            self.assertEqual(self.ask()["name"], "b")
            self.assertEqual(gateway.tell("serve"), "serving")
            self.assertFalse(select.select([hold], [], [], 0)[0])
            target.may_answer.set()
            self.assertEqual(hold.readline(), "held\n")
            self.assertEqual(pending.answer()["name"], "a")
        wait_until(lambda: self.ask()["name"] == "a")

    def test_a_hold_does_not_use_up_the_time_of_those_who_wait(self):
        target = self.target("a").start()
        gateway = self.start()
        gateway.set(self.route(target), hold_s=24)
        gateway.await_route(working=1)
        self.send("GET", "/slow")
        wait_until(lambda: target.requests)
        with gateway.command("hold") as hold:
            gateway.await_route(working=0)
            pending = self.send("POST")
            self.assertEqual(hold.readline(), "held\n")
        target.may_answer.set()
        self.assertEqual(pending.answer()["status"], 200)

    def open_streams(self):
        streams = [self.raw(), self.raw()]
        streams[0].sendall(b"GET /upgrade HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n"
                           b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
        streams[1].sendall(b"GET /events HTTP/1.1\r\nHost: a\r\n\r\n")
        self.assertEqual([stream.recv(999).split()[1] for stream in streams], [b"101", b"200"])
        return streams

    def assert_waits_only_for(self, pending, target, command, answer):
        """If the gateway took the target's streams for requests, it would leave them open."""
        with self.gateway.command(command) as waiting:
            self.assertFalse(select.select([waiting], [], [], 0.3)[0])
            target.may_answer.set()
            self.assertEqual(waiting.readline(), answer + "\n")
            self.assertEqual(pending.answer()["name"], target.name)
            wait_until(lambda: not target.connections)

    def test_a_hold_closes_streams_after_the_last_request(self):
        target = self.target("a").start()
        self.serve(target)
        self.open_streams()
        pending = self.send("POST", "/slow")
        wait_until(lambda: ("POST", "/slow") in target.requests)
        self.assert_waits_only_for(pending, target, "hold", "held")

    def test_a_target_hands_over_to_another(self):
        old, new = self.target("a").start(), self.target("b").start()
        gateway = self.serve(old)
        self.open_streams()
        pending = self.send("POST", "/slow")
        wait_until(lambda: ("POST", "/slow") in old.requests)
        gateway.set(self.route(old, new))
        self.assertEqual(gateway.tell(f"await {new.port}"), "working")
        self.assertEqual({self.ask()["name"] for _ in range(4)}, {"a", "b"})
        gateway.set(self.route(new))
        gateway.await_route(working=1)
        tunnel = self.open_streams()[0]
        self.assert_waits_only_for(pending, old, f"retire {old.port}", "retired")
        self.assert_echoes(tunnel)
        for wrong in "retire 0", "retire 65536", "await -1", "await ":
            self.assertRegex(gateway.tell(wrong), "^error")

    def test_the_primary_is_followed(self):
        self.start()
        self.assert_follows_the_primary()

    def test_a_name_is_followed(self):
        resolver, port = Resolver(), self.reserve_port()
        targets = [self.target(str(i), f"127.0.0.{i}", port) for i in (2, 3, 4, 2)]
        gateway = self.start()
        gateway.set({"port": self.port, "targets": [f"tasks.shop:{port}"]}, resolver=resolver.address)
        resolver.addresses = [targets[0].start().host]
        gateway.await_route(working=1)
        with Load("3 tasks replaced behind a name", self.connect):
            for old, new, none in zip(targets, targets[1:], ([], None, [])):
                slow = self.send("POST", "/slow")
                wait_until(lambda: ("POST", "/slow") in old.requests)
                resolver.addresses = none
                gateway.await_route(targets=0, held=4)
                old.may_answer.set()
                self.assertEqual(slow.answer()["name"], old.name)
                old.kill()
                resolver.addresses = [new.host]
                gateway.await_route(targets=1, working=0)
                new.start()
                wait_until(lambda: new.requests)

    def test_a_name_with_many_addresses(self):
        resolver, port = Resolver(), self.reserve_port()
        self.target("a", "127.0.1.200", port).start()
        resolver.addresses = [f"127.0.{1 + i // 250}.{1 + i % 250}" for i in range(300)]
        resolver.addresses.append("224.0.0.1")  # in no network of this machine, as if it had come from outside
        self.start().set({"port": self.port, "protocol": "http", "targets": [f"shop:{port}"]},
                         resolver=resolver.address)
        self.gateway.await_route(targets=300, working=1)
        self.assertEqual(self.ask("POST")["name"], "a")


class Workload(Case):
    def check(self, path, *targets):
        """Gives the gateway the health check, and waits until it is in force."""
        self.gateway.set(self.route(*targets), health={"ports": [each.port for each in self.versions], "path": path})
        wanted = {"port": targets[0].port, "path": path}
        wait_until(lambda: wanted.items() <= {"path": None, **self.gateway.get("/workload")[1]}.items())

    def setUp(self):
        super().setUp()
        self.versions = self.old, self.new = self.target("old").start(), self.target("new").start()
        self.serve(self.old)

    def test_the_version_that_serves_is_checked(self):
        self.assertEqual(self.gateway.get("/workload")[0], 404)
        self.check("/ready", self.old)
        self.assertEqual(self.gateway.get("/workload", Host="shop:80"),
                         (200, {"port": self.old.port, "path": "/ready", "status": 200}))
        self.assertEqual((self.old.checked_host, self.new.checks), ("shop:80", 0))
        self.assertEqual(self.gateway.get("/workload", Host="two words")[0], 400)
        self.check("/broken", self.new, self.old)
        self.assertEqual(self.gateway.get("/workload")[1],
                         {"port": self.new.port, "path": "/broken", "status": 500, "error": "no disk"})
        self.check("/sloppy", self.new)
        self.assertEqual(self.gateway.get("/workload")[1]["status"], 200)
        self.check(None, self.new)
        self.assertEqual(self.gateway.get("/workload")[1], {"port": self.new.port, "failure": None})
        self.new.kill()
        self.assertEqual(self.gateway.get("/workload")[1]["failure"], "Connection refused")
        self.check("/ready", self.new)
        self.assertEqual(self.gateway.get("/workload")[1],
                         {"port": self.new.port, "path": "/ready", "failure": "Connection refused"})

    def test_a_version_that_ends_during_its_check_is_not_blamed(self):
        self.old.may_answer.set()
        self.new.may_answer.set()
        self.check("/slow", self.old)
        self.old.may_answer.clear()
        self.addCleanup(self.old.may_answer.set)
        self.old.requests.clear()
        pending = Pending(self.connect(self.gateway.port), path="/workload")
        wait_until(lambda: self.old.requests)
        self.gateway.set(self.route(self.new), health={"ports": [self.new.port], "path": "/slow"})
        self.assertEqual(self.gateway.tell(f"await {self.new.port}"), "working")
        self.old.kill()
        self.assertEqual(json.load(pending.connection.getresponse()),
                         {"port": self.new.port, "path": "/slow", "status": 200})


class FixedSlots(Case):
    """Whatever its version, HAProxy reads the lines that are meant for 2.4."""

    def setUp(self):
        super().setUp()
        with open(self.directory + "/haproxy", "w", encoding="utf-8") as wrapper:
            wrapper.write(f'#!/bin/sh\nsed -i "s/^.if version_before.*/.if 1/" ./*.cfg\n'
                          f'exec {shutil.which("haproxy")} "$@"\n')
        os.chmod(wrapper.name, 0o700)
        with unittest.mock.patch.dict(os.environ, PATH=f"{self.directory}:{os.environ['PATH']}"):
            self.start()

    def test_the_primary_is_followed(self):
        self.assert_follows_the_primary()

    def test_only_targets_beyond_the_spare_slots_start_another_haproxy(self):
        gateway, targets = self.gateway, [self.target(str(i)).start() for i in range(11)]
        gateway.set(self.route(targets[0]))
        gateway.await_route(working=1)
        first, tunnel = gateway.children(), self.raw()
        self.assert_echoes(tunnel, b"\0\n")
        with Load("from 1 target to 11", self.connect):
            gateway.set(self.route(*targets[1:]))
            gateway.await_route(working=10)
            self.assertEqual(gateway.children(), first)
            gateway.set(self.route(*targets))
            gateway.await_route(working=11)
            self.assertEqual(len(gateway.children()), 2)
        self.assertEqual(len({self.ask()["name"] for _ in range(33)}), 11)
        self.assert_echoes(tunnel)
        tunnel.close()
        wait_until(lambda: len(gateway.children()) == 1)


class Settings(Case):
    def connect_by_tls(self):
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE_S, context=self.context)
        self.addCleanup(connection.close)
        return connection

    def shows(self, name):
        with self.context.wrap_socket(self.raw()) as connection:
            return name.encode() in connection.getpeercert(True)

    def test_certificates_are_renewed(self):
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        self.context.check_hostname, self.context.verify_mode = False, ssl.CERT_NONE
        gateway, target = self.start(), self.target("a").start()
        gateway.set(self.route(target, certificate=gateway.write("site.pem", make_pair("site-0"))))
        gateway.await_route(working=1)
        with Load("4 certificates, and one refused", self.connect_by_tls):
            for name in "site-1", "site-2", "site-3", "site-4":
                gateway.write("site.pem", make_pair(name))
                wait_until(lambda: self.shows(name))
            begin = "-----BEGIN CERTIFICATE"
            key, certificate = make_pair("x").split(begin)[0], make_pair("y").split(begin)[1]
            gateway.write("site.pem", key + begin + certificate)
            gateway.await_message("rejects the certificate of port 80")
            self.assertTrue(self.shows("site-4"))
        self.assertEqual(Pending(self.connect_by_tls()).answer()["x-forwarded-proto"], ["https"])
        wait_until(lambda: len(gateway.children()) == 1)
        wait_until(lambda: not glob.glob(self.directory + "/*/*.pem"))

    def test_older_connections_are_still_served_and_held(self):
        first, second = self.target("a").start(), self.target("b").start()
        gateway, kept, other_port = self.serve(first), self.connect(), self.reserve_port()
        tunnel = self.raw()
        self.assert_echoes(tunnel, b"\0\n")
        self.assertFalse(Pending(kept).answer()["closes"])
        gateway.set(self.route(), self.route(second, port=other_port, public_port=81))
        gateway.await_route(port=81, working=1)
        pending = Pending(kept, "POST")
        gateway.await_route(port=80, held=1)
        gateway.set(self.route(second))
        self.assertLessEqual({"name": "b", "closes": True}.items(), pending.answer().items())
        self.assertRaises(ConnectionRefusedError, self.raw, port=other_port)
        self.assert_echoes(tunnel)
        tunnel.close()
        wait_until(lambda: len(gateway.children()) == 1)

    def test_a_target_has_to_pass_a_new_check(self):
        """The answer to a command comes when the file is in force. The target delays its answer to this check."""
        target = self.target("a").start()
        gateway = self.serve(target)
        gateway.set(self.route(target, check="/slow"))
        self.assertEqual(gateway.tell("serve"), "serving")
        self.assertEqual(gateway.status()["routes"][0]["working"], 0)
        target.may_answer.set()
        self.assertEqual(self.ask()["status"], 200)

    def test_older_connections_follow_the_present_check(self):
        target = self.target("a").start()
        target.is_ready = False
        gateway, kept = self.start(), self.connect()
        gateway.set(self.route(target, protocol="http"))
        gateway.await_route(working=1)
        self.assertFalse(Pending(kept).answer()["closes"])
        gateway.set(self.route(target, protocol="http", check="/ready"))
        gateway.await_route(working=0)
        pending = [Pending(kept, "POST"), self.send("POST")]
        gateway.await_route(held=2)
        gateway.set(self.route(target, protocol="http"))
        self.assertEqual([each.answer()["status"] for each in pending], [200, 200])

    def test_bad_settings_change_nothing(self):
        gateway, target = self.start(), self.target("a").start()
        gateway.await_message("can't read the routes file")
        self.assertEqual(gateway.get("/healthz"), (503, {"state": "waiting"}))
        gateway.set(self.route(target))
        gateway.await_route(working=1)
        for words, routes in (("routes[0].port: expected a number", [self.route(port=65536)]),
                              ("routes[1].port: another route", [self.route(), self.route()]),
                              ("targets: item 1 is not HOST:PORT", [self.route(targets=["a b:80"])]),
                              ("targets: expected a list", [{"port": self.port}]),
                              ("protocol: expected", [self.route(protocol="udp")]),
                              ("check: expected", [self.route(check="/a\n b")]),
                              ("has a health check", [self.route(protocol="tcp", primary_check_port=1)]),
                              ("check_steps: expected", [self.route(protocol="tcp", check_steps=[{"send": "a"}])]),
                              *((f"item {index + 1} must be one step", [self.route(
                                  protocol="tcp", primary_check_port=1, check_steps=[{"send": "a"}] * index + [step])])
                                for index, step in enumerate([{"sned": "a"}, {"send_hex": "00\n0"}, {"send": "\0"},
                                                              {"expect": ""}, {"send": "a", "expect": "b"}])),
                              ("be combined", [self.route(protocol="tcp", check="/", primary_check_port=1, tls=True)]),
                              ("certificate: can't read", [self.route(certificate=self.directory + "/none")]),
                              ("certificate: expected a file with", [self.route(certificate=gateway.file)]),
                              ("at most 16 routes", [self.route()] * 17),
                              (f"can't listen on port {target.port}", [self.route(port=target.port)])):
            gateway.set(*routes)
            gateway.await_message(words)
            self.assertIn(words, gateway.log())
            self.assertEqual(self.ask()["name"], "a")
        gateway.write(gateway.file, '{"routes": [')
        gateway.await_message("line 1")
        self.assertEqual(gateway.get("/healthz")[0], 200)
        gateway.set()
        wait_until(lambda: gateway.status()["routes"] == [] and gateway.status()["message"] is None)

    def test_wrong_options(self):
        for words, command in (("--ingress FILE is required", [PROGRAM, "--drain", "0"]),
                               ("--listen: expected an IP", [PROGRAM, "--ingress", "x", "--listen", "shop"]),
                               ("--proxy-from: expected an IP", [PROGRAM, "--ingress", "x", "--proxy-from", "shop"]),
                               ("need --ingress", [SERVER, "--drain", "0"]),
                               ("only a gateway", [SERVER, "--ingress", "x", "--gateway"]),
                               ("--proxy-from: expected an IP", [SERVER, "--ingress", "x", "--proxy-from", "shop"])):
            ended = subprocess.run(command, capture_output=True, text=True)
            self.assertEqual(ended.returncode, 2)
            self.assertIn(words, ended.stderr)


class Life(Case):
    def check(self):
        return subprocess.run([PROGRAM, "--ingress", "x", "--port", str(self.gateway.port), "--check"]).returncode

    def test_the_server_is_a_gateway_too(self):
        gateway = self.start("--drain", "600", program=SERVER)
        gateway.set(self.route(self.target("a").start()))
        gateway.await_route(working=1)
        self.assertEqual(self.ask()["status"], 200)
        self.assertEqual(gateway.tell("drain"), "draining")

    def test_a_drain(self):
        target = self.target("a").start()
        gateway, kept = self.serve(target, options=("--drain", "600")), self.connect()
        self.assertFalse(Pending(kept).answer()["closes"])
        self.assertEqual(self.check(), 0)
        slow = self.send("POST", "/slow")
        wait_until(lambda: len(target.requests) == 2)
        self.assertEqual(gateway.tell("drain"), "draining")
        self.assertEqual(gateway.get("/healthz")[0], 503)
        self.assertEqual(self.check(), 1)
        self.assertTrue(Pending(kept).answer()["closes"])
        wait_until(lambda: gateway.status()["since_ms"] > 500)
        self.assertEqual(gateway.tell("drain 0"), "draining")
        self.assertEqual(gateway.tell("drain"), "draining")
        target.may_answer.set()
        self.assertTrue(slow.answer()["closes"])
        wait_until(lambda: gateway.tell("drain") == "drained")
        self.assertEqual(self.ask()["status"], 200)
        self.assertEqual(gateway.tell("serve"), "serving")
        self.assertEqual(gateway.get("/healthz")[0], 200)
        self.assertFalse(self.ask()["closes"])
        self.assertRegex(gateway.tell("dance"), "^error")

    def test_a_stop_finishes_what_is_open(self):
        target = self.target("a").start()
        gateway, slow = self.serve(target), self.send("POST", "/slow")
        wait_until(lambda: target.requests)
        gateway.process.terminate()
        wait_until(lambda: gateway.status()["state"] == "draining")
        self.assertRaises(ConnectionRefusedError, self.raw)
        target.may_answer.set()
        self.assertEqual(slow.answer()["status"], 200)
        self.assertEqual(gateway.process.wait(PATIENCE_S), 0)

    def test_a_stop_can_wait_for_the_balancer(self):
        gateway = self.serve(self.target("a").start(), options=("--drain-on-stop", "--drain", "600"))
        gateway.process.terminate()
        wait_until(lambda: gateway.get("/healthz")[0] == 503)
        gateway.process.terminate()
        self.assertEqual(gateway.tell("serve"), "draining")
        self.assertEqual(self.ask("POST")["status"], 200)
        gateway.process.send_signal(signal.SIGINT)
        self.assertEqual(gateway.process.wait(PATIENCE_S), 0)

    def test_a_stop_ends_after_its_drain(self):
        gateway = self.serve(self.target("a").start(), options=("--drain-on-stop", "--drain", "1"))
        gateway.process.terminate()
        self.assertEqual(gateway.process.wait(PATIENCE_S), 0)
        self.assertIn("is drained", gateway.log())

    def test_haproxy_is_started_again_and_holds_from_the_first_moment(self):
        """The requests wait in the listener's queue while HAProxy is started, and fill its buffer at once."""
        target = self.target("a")
        gateway = self.start()
        gateway.set(self.route(target, protocol="http"))
        gateway.await_route(targets=1)
        gateway.process.send_signal(signal.SIGSTOP)
        kill_and_await(gateway.children()[0])
        pending = [self.send("POST", body=bytes(20000)) for _ in range(5)]
        gateway.process.send_signal(signal.SIGCONT)
        gateway.await_route(held=5)
        target.start()
        self.assertEqual([each.answer().get("bytes") for each in pending], [20000] * 5)


if __name__ == "__main__":
    unittest.main(verbosity=2)
