"""The sites of memories-gateway with the real HAProxy, as docs/internals/gateway.md describes them."""
import functools
import glob
import http.client
import json
import os
import socket
import ssl
import subprocess
import unittest

from gateway import FORGED, Case
from gateway_parts import PATIENCE_S, SERVER, Load, Pending, make_pair, wait_until

BEGIN = "-----BEGIN CERTIFICATE"
CHALLENGES = "/.well-known/acme-challenge/"
UPGRADE = (b"GET /upgrade HTTP/1.1\r\nHost: a.test\r\nConnection: Upgrade, X-Forwarded-For\r\nUpgrade: websocket\r\n"
           b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n")
TO_SERVER = {"tls": True, "proxy_protocol": True, "check": "/readyz"}
TRUSTING = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
TRUSTING.check_hostname, TRUSTING.verify_mode = False, ssl.CERT_NONE
pair = functools.cache(make_pair)


class Client(http.client.HTTPConnection):
    """Asks for a name by TLS, at a port of loopback."""
    default_port = 443

    def __init__(self, name, port, preface):
        super().__init__(name)
        self.real_port, self.preface = port, preface

    def connect(self):
        plain = socket.create_connection(("127.0.0.1", self.real_port), PATIENCE_S)
        plain.sendall(self.preface)
        self.sock = TRUSTING.wrap_socket(plain, server_hostname=self.host)


def site(names, *targets, **settings):
    return {"names": names.split(), "targets": [each.address for each in targets], **settings}


class SitesCase(Case):
    def setUp(self):
        super().setUp()
        self.http_port, self.preface = self.reserve_port(), b""
        self.start()
        self.a, self.b = self.target("a").start(), self.target("b").start()
        self.default = self.own("default", "b.test")

    def own(self, file, subject=None):
        return self.gateway.write(file, pair(subject or file))

    def settle(self):
        """The answer to a command comes when the files have been read."""
        self.gateway.tell("serve")
        return self.gateway.status()["message"]

    def offer(self, *sites, ports=(), acme=None, authority=None, top=None, **settings):
        usual = {"http_port": self.http_port, "https_port": self.port, "default_certificate": self.default}
        self.gateway.set(*ports, acme=acme, fallback_authority=authority, sites={**usual, "routes": sites, **settings},
                         **top or {})
        return self.settle()

    def set(self, *sites, **settings):
        self.assertIsNone(self.offer(*sites, **settings))

    def connect(self, name="a.test"):
        client = Client(name, self.port, self.preface)
        self.addCleanup(client.close)
        return client

    def who(self, host, path="/"):
        answer = self.ask(path=path, headers={"Host": host})
        return answer.get("name", answer["status"])

    def plain(self, host, path="/"):
        with self.raw(self.preface + f"GET {path} HTTP/1.1\r\nHost: {host}\r\n\r\n".encode(), self.http_port) as raw:
            with http.client.HTTPResponse(raw) as answer:
                answer.begin()
                answer.text = answer.read().decode()
                return answer

    def assert_shows(self, name, subject):
        with TRUSTING.wrap_socket(self.raw(), server_hostname=name) as connection:
            self.assertIn(subject.encode(), connection.getpeercert(True), name)


class Routing(SitesCase):
    def test_the_name_decides_and_then_the_longest_path(self):
        other_port, c = self.reserve_port(), self.target("c").start()
        self.set(site("a.test *.w.test", self.a), site("a.test only.w.test", self.b, path="/api"),
                 site("a.test *.w.test", c, path="/api/v2/"), ports=[self.route(c, port=other_port)])
        for host, path, expected in (
                ("a.test", "/", "a"), ("A.Test.:8443", "/api", "b"), ("a.test", "/apix", "a"), ("a.test", "/API", "a"),
                ("a.test", "/api?x=/v2", "b"), ("a.test", "/api/v2", "c"), ("a.test", "/api/v22", "b"),
                ("a.test", "/api/v2/" + "x" * 12000, "c"), ("a.test", "https://a.test/api/", "b"),
                ("x.w.test", "/api", "a"), ("X.w.test.", "/api/v2/x", "c"), ("only.w.test", "/api/v2", "b"),
                ("only.w.test", "/", 404)):
            self.assertEqual(self.who(host, path), expected, (host, path))
        for host in ("w.test", ".w.test", "*.w.test", "x.y.w.test", "xa.test", "a.test.x", "127.0.0.1", "[::1]", "",
                     "a.test/api", "a.test:@x.test", "x/.w.test", "x.test,a.test"):
            self.assertIn(self.who(host), (400, 404), host)
            self.assertIn(self.plain(host).status, (400, 404), host)
        self.assertEqual(Pending(Case.connect(self, other_port)).answer()["name"], "c")
        self.assertEqual([(route["port"], route.get("site")) for route in self.gateway.status()["routes"]],
                         [(80, None), (443, "a.test"), (443, "a.test/api"), (443, "a.test/api/v2")])

    def test_plain_http_redirects_names_that_have_a_certificate(self):
        self.set(site("a.test *.w.test", self.a, certificate=self.own("first")), site("b.test", self.b))
        for host, path, location in (("A.test.:80", "/x%20y?z=%2F&", "https://a.test/x%20y?z=%2F&"),
                                     ("x.w.test", "//x.test/", "https://x.w.test//x.test/"),
                                     ("a.test", "http://a.test/x?y", "https://a.test/x?y")):
            answer = self.plain(host, path)
            self.assertEqual((answer.status, answer.headers["Location"]), (308, location))
        self.assertEqual([self.plain(host).status for host in ("b.test", "c.test")], [503, 404])
        self.assertEqual(self.a.requests + self.b.requests, [])

    def test_challenges_are_answered_without_an_order(self):
        thumbprint = self.gateway.write("thumbprint", "-" + "t" * 42)
        self.set(site("a.test", self.a), acme={
            "directory": f"https://127.0.0.1:{self.reserve_port()}/", "email": "a@a.test", "account_key": self.default,
            "thumbprint": thumbprint, "peer_key": thumbprint, "state": self.directory + "/state", "certificates": []})
        for host in "a.test", "new.test":
            self.assertEqual(self.plain(host, CHALLENGES + "aZ0_-").text, "aZ0_-.-" + "t" * 42)
        for token in "", "<b>", "a/b", "/a", "a.b", "a" * 256:
            self.assertEqual(self.plain("a.test", CHALLENGES + token).status, 503, token)

    def test_what_the_target_and_the_client_are_told(self):
        self.preface = b"PROXY TCP4 192.0.2.7 127.0.0.1 50000 443\r\n"
        self.set(site("a.test", self.a), site("b.test", self.b, hsts_s=600), accept_proxy=True)
        self.assert_vouches(self.ask(headers=FORGED), "192.0.2.7", "https", 443)
        self.assertEqual(self.plain("a.test").status, 503)
        for name, expected in ("a.test", None), ("b.test", "max-age=600"):
            with Pending(self.connect(name)).connection.getresponse() as answer:
                self.assertEqual(answer.headers["Strict-Transport-Security"], expected)

    def test_checks_name_the_site(self):
        for names, settings, host in (("*.w.test a.test", {}, "a.test"), ("*.w.test", {}, "localhost"),
                                      ("*.w.test", {"check_host": "inner:81"}, "inner:81")):
            self.set(site(names, self.a, check="/ready", **settings))
            wait_until(lambda: self.a.checked_host == host)

    def start_server(self, subject):
        """Returns the address of its port for proxies."""
        port, data = self.reserve_port(), f"{self.directory}/{subject}.data"
        os.mkdir(data)
        server = subprocess.Popen([SERVER, "--data", data, "--port", "0", "--gateway", "--proxy-port", str(port),
                                   "--certificate", self.own(subject)],
                                  env={**os.environ, "MEMORIES_SERVER_TOKEN": "t" * 32})
        self.addCleanup(server.wait)
        self.addCleanup(server.terminate)
        return f"127.0.0.1:{port}"

    def test_a_fallback_with_tls_has_to_prove_itself(self):
        route = site("a.test", fallbacks=[self.start_server("first")], **TO_SERVER)
        self.assertIn("`fallbacks` requires `fallback_authority`", self.offer(route))
        self.assertIn("rejects the setting `fallback_authority`", self.offer(route, authority=self.gateway.file))
        self.set(route, authority=self.own("first"))
        self.assertEqual(self.ask(path="/v1/memories")["status"], 401)
        self.gateway.await_route(working=1)
        self.set(route, authority=self.own("second"))
        self.gateway.await_route(working=0)

    def test_a_target_has_to_prove_itself_if_the_route_says_so(self):
        first, second = self.start_server("first"), self.start_server("second")
        route = site("a.test", targets=[first], verify=True, **TO_SERVER)
        self.assertIn("requires `tls` in the route and `fallback_authority`", self.offer(route) or "")
        self.set({**route, "targets": [first, second], "verify": False}, authority=self.own("first"))
        self.gateway.await_route(working=2)
        self.set({**route, "targets": [first, second]}, authority=self.own("first"))
        self.gateway.await_route(working=1)

        # These targets are added while HAProxy runs.
        self.set({**route, "targets": []}, authority=self.own("second"), top={"hold_s": 2})
        self.set(route, authority=self.own("second"), top={"hold_s": 2})
        self.assertEqual(self.ask(path="/v1/memories")["status"], 503)
        self.set({**route, "targets": [second]}, authority=self.own("second"), top={"hold_s": 2})
        self.gateway.await_route(working=1)
        self.assertEqual(self.ask(path="/v1/memories")["status"], 401)

    def test_the_memories_server_as_a_target(self):
        self.preface = b"PROXY TCP4 192.0.2.7 127.0.0.1 50000 443\r\n"
        self.set(site("a.test", targets=[self.start_server("first")], **TO_SERVER), accept_proxy=True)
        headers = {"Authorization": "Bearer " + "t" * 32, "Origin": "https://a.test"}
        self.assertIn('"https://a.test/ogc', json.dumps(self.ask(path="/ogc", headers=headers)))
        self.assertEqual(self.ask(path="/ogc", headers={**headers, "Origin": "https://b.test"})["status"], 403)
        self.assertEqual(self.ask(path="/v1/memories")["status"], 401)

    def test_as_many_sites_and_names_as_are_allowed(self):
        names = [f"{'n' * 60}.{i}.test" for i in range(100)]
        self.set(*(site(" ".join(names[i::32]), self.b if i % 2 else self.a) for i in range(32)))
        self.assertEqual([self.who(name) for name in names], ["a", "b"] * 50)

    def test_bad_sites_change_nothing(self):
        self.set(site("a.test", self.a))
        for words, *sites in (*(("sites.routes[0].names: item 1 is not", site(name))
                                for name in ("A.test", "a.test.", "a..test", "*", "a.*.test", "a:1", "a" * 254)),
                              ("a list of 1 to 100", site("")),
                              ("at most 100 host names in all", site(" ".join(f"n{i}" for i in range(100))), site("a")),
                              ("at most 32 routes", *[site("a")] * 33),
                              ("item 2 is a host name that another route already", site("a"), site("b a", path="/")),
                              ("path: expected", site("a", path="/a b")),
                              ("check_host: expected", site("a", check_host="%[src]"))):
            self.assertIn(words, self.offer(*sites))
        self.assertIn("https_port: another route", self.offer(http_port=self.port))
        self.assertIn("default_certificate: expected", self.offer(default_certificate=None))
        broken = self.gateway.write("broken", BEGIN + " PRIVATE KEY")
        self.assertIn("rejects the default certificate", self.offer(site("a"), default_certificate=broken))
        self.assertEqual(self.who("a.test"), "a")


class Changes(SitesCase):
    def test_holds_new_targets_and_drains(self):
        own = self.own("first")
        self.set(site("b.test", self.b), site("a.test", self.a, certificate=own))
        first = self.gateway.children()
        with Load("a site's target replaced under a hold", self.connect), self.gateway.command("hold") as hold:
            self.assertEqual(hold.readline(), "held\n")
            self.a.kill()
            self.gateway.await_route(site="a.test", held=4, working=0)
            self.set(site("b.test", self.b), site("a.test", self.b, certificate=own))
        self.assertEqual(self.gateway.children(), first)
        self.gateway.tell("drain")
        for host in "a.test", "b.test", "c.test":
            self.assertTrue(self.ask(headers={"Host": host})["closes"], host)
            self.assertTrue(self.plain(host).will_close, host)

    def test_older_connections_follow_their_site(self):
        c = self.target("c").start()
        self.set(site("gone.test a.test", self.a), site("moved.test b.test", self.b), site("b.test", c, path="/api"))
        kept = [(self.connect(name), "POST", path) for name, path in (("a.test", "/"), ("b.test", "/"),
                                                                      ("b.test", "/api"))]
        self.assertEqual([Pending(*each).answer()["name"] for each in kept], ["a", "b", "c"])
        self.set(site("b.test", self.b), site("moved.test", self.a), site("*.test", c))
        self.assertEqual([Pending(*each).answer()["name"] for each in kept], ["c", "b", "b"])
        wait_until(lambda: len(self.gateway.children()) == 1)


class Certificates(SitesCase):
    def test_each_name_shows_its_own(self):
        self.set(site("b.test", self.b, path="/api"), site("b.test x.w.test", self.b, certificate=self.own("first")),
                 site("*.w.test", self.a, certificate=self.own("second")), site("a.test", self.a))
        for name, subject in (("b.test", "first"), ("B.test.", "first"), ("x.w.test", "first"), ("y.w.test", "second"),
                              ("a.test", "b.test"), ("first", "b.test"), (None, "b.test")):
            self.assert_shows(name, subject)
        self.assertEqual(glob.glob(self.directory + "/*/*.pem"), [])

    def test_renewals_touch_no_connection(self):
        self.offer(site("a.test *.w.test", self.a, certificate=self.directory + "/own"))
        self.assertEqual(self.plain("a.test").status, 503)
        first, kept, websocket = self.gateway.children(), self.connect(), self.connect()
        websocket.send(UPGRADE)
        self.assertRegex(websocket.sock.recv(1000), rb"^HTTP/1.1 101")
        with Load("20 renewals", self.connect):
            for subject, line_end in [("first", "\n"), ("second", "\r\n")] * 10:
                self.assertFalse(Pending(kept, "POST").answer()["closes"])
                self.gateway.write("own", pair(subject).replace(BEGIN, "\nwords\n\n" + BEGIN).replace("\n", line_end))
                self.assertIsNone(self.settle())
                self.assert_shows("a.test", subject)
                self.assert_shows("x.w.test", subject)
        self.assert_shows("c.test", "b.test")
        self.assertEqual(self.gateway.children(), first)
        self.assert_echoes(websocket.sock)
        self.assertEqual([self.plain(host).status for host in ("a.test", "x.w.test")], [308, 308])
        self.gateway.write("own", "too long for a command\n" * 1000 + pair("first"))
        self.assertIsNone(self.settle())
        self.assert_shows("a.test", "first")

    def test_an_unusable_one_harms_no_other(self):
        mismatched = pair("first").split(BEGIN)[0] + BEGIN + pair("second").split(BEGIN)[1]
        message = self.offer(site("c.test", self.b, certificate=self.gateway.write("c", mismatched)),
                             site("d.test", self.b, certificate=self.gateway.write("d", BEGIN + " PRIVATE KEY")),
                             site("a.test", self.a, certificate=self.own("a", "first")))
        self.assertIn("of c.test is not in use: HAProxy rejects", message)
        self.assertEqual([self.plain(name + ".test").status for name in "acd"], [308, 503, 503])
        first = self.gateway.children()
        with Load("unusable certificates", self.connect):
            self.own("c", "second")
            self.assertIn("of d.test", self.settle())
            self.own("d", "second")
            self.assertIsNone(self.settle())
            for text in mismatched, "":
                self.gateway.write("a", text)
                self.assertIn("of a.test", self.settle())
                self.assert_shows("a.test", "first")
                self.assert_shows("c.test", "second")
        self.assertEqual(self.gateway.children(), first)


if __name__ == "__main__":
    unittest.main(verbosity=2)
