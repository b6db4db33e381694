"""What a site of memories-gateway does for the open internet, with the real HAProxy. curl speaks HTTP/2."""
import glob
import gzip
import http.client
import json
import os
import shutil
import socket
import ssl
import struct
import subprocess
import tempfile
import time
import unittest
import unittest.mock
import zlib

from gateway import FORGED
from gateway_parts import PATIENCE_S, PROGRAM, TEXT, Load, Pending, in_thread, wait_until
from gateway_sites import SitesCase, site

VERSIONS = "--http1.1", "--http2"
HEADERS, RESET, SETTINGS = 1, 3, 4  # kinds of frames


def frame(kind, flags, stream, payload=b""):
    return struct.pack("!I", len(payload))[1:] + struct.pack("!BBI", kind, flags, stream) + payload


def posts(path, streams):
    """Whole requests of HTTP/2, with their fields as literals."""
    fields = ((":method", "POST"), (":scheme", "https"), (":authority", "a.test"), (":path", path))
    head = b"".join(b"\0%c%s%c%s" % (len(name), name.encode(), len(value), value.encode()) for name, value in fields)
    return b"".join(frame(HEADERS, 5, stream, head) for stream in streams)


class PublicCase(SitesCase):
    def serve_site(self, *targets, top=None, **keys):
        self.set(site("a.test www.a.test *.w.test", *targets, certificate=self.own("a.test"), **keys), top=top)
        self.gateway.await_route(working=len(targets))

    def curl_command(self, *arguments):
        return ["curl", "-sk", "--noproxy", "*", "-m", str(PATIENCE_S), "--connect-to", f"::127.0.0.1:{self.port}",
                *arguments]

    def curl(self, *arguments, path="/", body=None):
        """The status, and the body."""
        output = subprocess.run(self.curl_command("-w", "%{http_code}", *arguments, "https://a.test" + path),
                                input=body, capture_output=True, check=False).stdout
        return int(output[-3:]), output[:-3]

    def busy_connection(self):
        """A client's connection on which reads now get kept connections."""
        connection = self.connect()
        wait_until(lambda: any(Pending(connection).answer()["turn"] > 1 for _ in range(20)))
        return connection

    def need_haproxy_3(self, fault):
        if b"version 2." in subprocess.check_output(["haproxy", "-v"]):
            self.skipTest("this HAProxy " + fault)

    def line_of(self, **fields):
        return wait_until(lambda: [line for line in self.gateway.logged() if fields.items() <= line.items()])[0]


class KeptConnections(PublicCase):
    def kill_between_reads(self, *targets):
        """A read on a connection that has just died can't be told from the one that has killed it."""
        for target in targets:
            wait_until(lambda target=target: not target.connections)
        for target in targets:
            target.kill()

    def test_reads_use_them_and_writes_never(self):
        self.serve_site(self.a, self.b)
        connection = self.busy_connection()
        for method in ("POST", "PUT", "PATCH", "DELETE") * 5:
            Pending(connection).answer()
            self.assertEqual(Pending(connection, method).answer()["turn"], 1)
        self.assertEqual({Pending(connection).answer()["name"] for _ in range(60)}, {"a", "b"})

    def test_they_can_be_turned_off(self):
        self.serve_site(self.a, top={"reuse_connections": False})
        connection = self.connect()
        self.assertEqual({Pending(connection).answer()["turn"] for _ in range(100)}, {1})

    def test_a_target_that_closes_them_at_the_worst_moment_loses_nothing(self):
        self.a.turns_max = 2
        self.serve_site(self.a, max_body_bytes=1000)
        with Load("closing connections", self.connect):
            wait_until(lambda: len(self.a.unread) > 10)
        self.assertEqual(set(self.a.unread), {"GET"})

    def test_reads_pass_over_dead_targets_and_wait_for_a_restart(self):
        c = self.target("c").start()
        self.serve_site(self.a, self.b, c)
        connection = self.busy_connection()
        self.kill_between_reads(self.a, self.b)
        self.assertEqual({Pending(connection).answer()["name"] for _ in range(10)}, {"c"})
        connection = self.busy_connection()
        self.kill_between_reads(c)
        pending = Pending(connection)
        self.gateway.await_route(held=1)
        c.start()
        self.assertEqual(pending.answer()["name"], "c")

    def test_a_hold_waits_for_a_read_on_one(self):
        self.serve_site(self.a)
        pending = Pending(self.busy_connection(), path="/slow")
        wait_until(lambda: ("GET", "/slow") in self.a.requests)
        with self.gateway.command("hold") as hold:
            self.gateway.await_route(working=0)
            held = self.send()
            self.gateway.await_route(held=1)
            self.a.may_answer.set()
            self.assertEqual((pending.answer()["status"], hold.readline()), (200, "held\n"))
        self.assertEqual(held.answer()["status"], 200)


class Crashes(PublicCase):
    def assert_dies_once(self, method, version):
        """On a busy machine the target may be so slow to die that a read meets the manual's exception."""
        self.a.requests.clear()
        statuses, began = [], time.monotonic()
        client = in_thread(lambda: statuses.append(self.curl(version, "-X", method, path="/die")[0]))
        wait_until(lambda: not self.a.listener and not self.a.connections)
        may_wait = method == "GET" and time.monotonic() - began > 0.4
        wait_until(lambda: statuses or self.gateway.status()["routes"][0]["held"])
        if not statuses:
            self.assertTrue(may_wait, (method, version))
            self.a.start()
        client.join()
        self.a.start()
        self.assertEqual((statuses, self.curl()[0]), ([502], 200))
        self.assertLessEqual(self.a.requests.count((method, "/die")), 1 + may_wait, (method, version))

    def test_a_request_ends_its_target_once(self):
        self.serve_site(self.a)
        for version in VERSIONS:
            for method in "GET", "POST":
                self.assert_dies_once(method, version)

    def test_retry_reads_repeats_only_reads(self):
        self.serve_site(self.a, top={"retry_reads": True, "reuse_connections": False})
        self.assert_dies_once("POST", "--http1.1")

        self.addCleanup(self.a.may_answer.set)
        pending = Pending(self.connect(), path="/slow")
        wait_until(lambda: ("GET", "/slow") in self.a.requests)
        self.a.kill()
        self.a.may_answer.set()
        self.a.start()
        self.assertEqual(pending.answer()["status"], 200)

    def test_also_on_a_kept_connection(self):
        self.serve_site(self.a)
        for version in VERSIONS:
            self.busy_connection()
            self.assert_dies_once("GET", version)

    def test_also_if_the_target_fails_its_check_long_before_it_dies(self):
        self.serve_site(self.a, check="/ready")
        self.addCleanup(self.a.may_answer.set)
        pending, late = Pending(self.busy_connection(), path="/slow"), time.monotonic() + 2
        self.a.is_ready = False
        self.gateway.await_route(working=0)
        wait_until(lambda: time.monotonic() > late)  # an earlier end passes for a refused connection
        self.a.kill()
        self.assertEqual(pending.answer()["status"], 502)

    def test_no_client_is_told_to_repeat_it(self):
        self.serve_site(self.a)
        for method, most in ("POST", 1), ("GET", 2):
            self.assertEqual(Pending(self.busy_connection(), method, "/mute").answer()["status"], 502)
            self.assertLessEqual(self.a.requests.count((method, "/mute")), most)
            self.a.requests.clear()
            self.busy_connection()
            self.assertEqual(self.curl("--http2", "-X", method, path="/mute")[0], 502)
            self.assertLessEqual(self.a.requests.count((method, "/mute")), most)


class DirectWrites(PublicCase):
    """With HAProxy 3, the small writes of a busy route don't pass the relay. They have to behave as all others do."""

    def count_relayed(self):
        [path] = glob.glob(self.gateway.directory + "/*/runtime.sock")
        with socket.socket(socket.AF_UNIX) as control:
            control.connect(path)
            control.sendall(b"show stat\n")
            return int(next(line for line in control.makefile() if line.startswith("relay,")).split(",")[7])

    def is_relayed(self, body):
        connection, before = self.busy_connection(), self.count_relayed()
        self.assertEqual(Pending(connection, "POST", body=body).answer()["status"], 200)
        return self.count_relayed() > before

    def test_only_small_ones_skip_the_relay(self):
        self.need_haproxy_3("would tell clients to repeat them")
        self.serve_site(self.a)
        wait_until(lambda: not self.is_relayed(b"x" * 32768))
        self.assertTrue(self.is_relayed(b"x" * 32769))
        self.assertTrue(self.is_relayed([b"in", b"chunks"]))

    def test_each_has_a_connection_of_its_own(self):
        self.serve_site(self.a, self.b)
        connection = self.busy_connection()
        answers = [Pending(connection, "POST", body=b"{}", headers={"Connection": "keep-alive"}).answer()
                   for _ in range(20)]
        self.assertEqual({(each["turn"], each["closes"]) for each in answers}, {(1, False)})
        self.assertEqual({each["name"] for each in answers}, {"a", "b"})

    def test_one_without_an_answer_is_not_repeated(self):
        self.serve_site(self.a, self.b)
        for count, version in enumerate(VERSIONS, 1):
            self.busy_connection()
            self.assertEqual(self.curl(version, "-d", "{}", path="/mute")[0], 502)
            self.assertEqual((self.a.requests + self.b.requests).count(("POST", "/mute")), count)

    def test_one_that_is_refused_waits_for_its_target(self):
        self.serve_site(self.a)
        connection = self.busy_connection()
        self.a.kill()
        pending = Pending(connection, "POST", "/once", b"{}")
        self.gateway.await_route(held=1)
        self.a.start()
        self.assertEqual((pending.answer()["status"], self.a.requests.count(("POST", "/once"))), (200, 1))


class Http2(PublicCase):
    def setUp(self):
        """The variable turns HTTP/2 on in versions for which the gateway does not, so that these tests always run."""
        directory = self.enterContext(tempfile.TemporaryDirectory())
        with open(directory + "/haproxy", "w") as wrapper:
            wrapper.write(f'#!/bin/sh\nexport ALPN=h2,http/1.1\nexec "{shutil.which("haproxy")}" "$@"\n')
        os.chmod(wrapper.name, 0o700)
        self.enterContext(unittest.mock.patch.dict(os.environ, PATH=f"{directory}:{os.environ['PATH']}"))
        super().setUp()

    def steady_client(self, method):
        """Keeps its connection, and prints the status and version of each answer until it is ended."""
        command = self.curl_command("-X", method, "--rate", "50/s", "-o", "/dev/null", "-w",
                                    "%{stderr}%{http_code} %{http_version}\n", "https://a.test/?[1-100000]")
        client = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
        answers = []
        reader = in_thread(lambda: answers.extend(line.strip() for line in client.stderr if line.endswith("\n")))
        for cleanup in client.stderr.close, reader.join, client.wait, client.kill:
            self.addCleanup(cleanup)
        wait_until(lambda: answers)
        return answers

    def open_connection(self):
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_alpn_protocols(["h2"])
        connection = context.wrap_socket(self.raw(), server_hostname="a.test")
        self.addCleanup(connection.close)
        connection.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + frame(SETTINGS, 1, 0))
        return connection

    def test_a_request_that_was_cancelled_is_held_no_longer(self):
        self.need_haproxy_3("does not see a client leave whose request is complete")
        self.set(site("a.test", self.target("dead")))
        connection = self.open_connection()
        connection.sendall(posts("/", [1, 3]))
        self.gateway.await_route(held=2)
        connection.sendall(frame(RESET, 0, 1, struct.pack("!I", 8)))
        self.gateway.await_route(held=1)

    def test_many_requests_of_one_site_leave_room_for_another(self):
        program = self.gateway.write("few-files", f'#!/bin/sh\nulimit -n 1024\nexec "{PROGRAM}" "$@"\n')
        os.chmod(program, 0o700)
        self.stop()
        self.start(program=program)
        self.addCleanup(self.a.may_answer.set)
        self.set(site("a.test", self.a), site("b.test", self.b))
        for _ in range(5):
            self.open_connection().sendall(posts("/slow", range(1, 200, 2)))
        wait_until(lambda: len(self.a.requests) + self.gateway.status()["routes"][0]["held"] == 500)
        self.assertEqual(Pending(self.connect("b.test"), "POST").answer()["name"], "b")

    def assert_sees_a_cut(self):
        with subprocess.Popen(self.curl_command("-N", "https://a.test/drip"), stdout=subprocess.PIPE) as client:
            client.stdout.readline()
            self.a.kill()
        self.a.may_answer.set()
        self.assertNotEqual(client.returncode, 0)
        return self.line_of(path="/drip", cause="The response was truncated.")["protocol"]

    def test_an_answer_that_is_cut_off_looks_so(self):
        self.need_haproxy_3("ends it like a whole one")
        self.serve_site(self.a)
        self.assertEqual(self.assert_sees_a_cut(), "HTTP/2.0")

    def test_it_can_be_turned_off(self):
        self.serve_site(self.a, top={"http2": False})
        self.assertEqual(self.assert_sees_a_cut(), "HTTP/1.1")

    def test_a_head_that_is_too_large_has_its_cause(self):
        self.serve_site(self.a)
        self.curl("--http2", "-H", "Cookie: " + "x" * 17000)
        self.assertIn("15 KiB", self.line_of(method="-")["cause"])

    def test_the_target_is_told_the_same(self):
        self.serve_site(self.a)
        forged = [word for name, value in FORGED.items() if name != "Connection" for word in ("-H", f"{name}: {value}")]
        answer = json.loads(self.curl("--http2", *forged)[1])
        self.assert_vouches(answer, "127.0.0.1", "https", 443)
        self.assertEqual((answer["host"], self.line_of(path="/")["protocol"]), (["a.test"], "HTTP/2.0"))

    def test_clients_follow_new_settings_and_a_drain_and_lose_nothing(self):
        self.serve_site(self.a)
        clients = [self.steady_client(method) for method in ("GET", "POST")]
        first = self.gateway.children()
        self.serve_site(self.b, hsts_s=60)
        wait_until(lambda: first[0] not in self.gateway.children())
        for command, answer in ("drain 0", "200 1.1"), ("serve", "200 2"):
            self.gateway.tell(command)
            wait_until(lambda answer=answer: all(answers[-1] == answer for answers in clients))
        self.assertEqual({answer for answers in clients for answer in answers}, {"200 2", "200 1.1"})

    def test_behind_a_router_another_name_needs_its_own_connection(self):
        self.set(site("a.test www.a.test *.w.test", self.a), accept_proxy=True)
        for host, status in ("a.test", 200), ("www.a.test", 200), ("x.w.test", 421), ("other.test", 421):
            self.assertEqual(self.curl("--http2", "--haproxy-protocol", "-H", "Host: " + host)[0], status, host)
        self.assertEqual(self.curl("--http1.1", "--haproxy-protocol", "-H", "Host: x.w.test")[0], 200)
        command = self.curl_command("--haproxy-protocol", "-f", "https://x.w.test/")
        self.assertEqual(json.loads(subprocess.check_output(command))["name"], "a")


class Keys(PublicCase):
    def test_text_is_compressed(self):
        self.serve_site(self.a)
        for version in VERSIONS:
            body = self.curl(version, "-H", "Accept-Encoding: br, gzip", path="/text")[1]
            self.assertEqual(gzip.decompress(body), TEXT)
            self.assertLess(len(body), len(TEXT) / 10)
        self.assertEqual(self.curl(path="/text")[1], TEXT)
        self.serve_site(self.a, compress=False)
        wait_until(lambda: self.curl("-H", "Accept-Encoding: gzip", path="/text")[1] == TEXT)

    def test_compression_keeps_nothing_of_a_stream_back(self):
        self.serve_site(self.a)
        self.addCleanup(self.a.may_answer.set)
        for path, expected in ("/events", b":\n\n"), ("/drip", b'{"a":1}\n'):
            with self.send(path=path, headers={"Accept-Encoding": "gzip"}).connection.getresponse() as answer:
                data = answer.read1()
                if answer.headers["Content-Encoding"]:
                    data = zlib.decompressobj(zlib.MAX_WBITS + 16).decompress(data)
                self.assertEqual(data, expected)

    def test_the_size_of_a_body(self):
        self.serve_site(self.a, max_body_bytes=100000)
        for version in VERSIONS:
            for way in ("--data-binary", "@-"), ("-T", "-"):
                status, text = self.curl(version, *way, body=b"x" * 100000)
                self.assertEqual((status, json.loads(text)["bytes"]), (200, 100000), (version, way))
                self.a.requests.clear()
                for size in 100001, 5000000:
                    path = f"/{version}{way[0]}{size}"
                    answer = self.curl(version, *way, path=path, body=b"x" * size)
                    self.assertIn("larger", self.line_of(path=path, status="413")["cause"])
                    if answer[0] or way[0] != "-T":  # a body without a length is cut off, which may hide the answer
                        self.assertEqual(answer, (413, b"The body is larger than this site allows.\n"), path)
                self.assertEqual(self.a.requests, [])

    def test_a_length_of_more_than_32_bits(self):
        self.serve_site(self.a, max_body_bytes=5 << 30)
        for length in (5 << 30) + 1, (1 << 63) - 1:
            headers = {"Content-Length": length, "Expect": "100-continue"}
            self.assertEqual(self.ask("POST", headers=headers)["status"], 413)

    def test_the_rate_of_a_visitor(self):
        self.set(site("a.test", self.a, max_requests_per_minute=20), site("b.test", self.b),
                 top={"trusted_proxies": ["127.0.0.1"]})

        def status(address, host="a.test"):
            return self.ask(headers={"X-Forwarded-For": address, "Host": host})["status"]
        self.assertEqual([status(f"2001:db8::{i}") for i in range(22)], [200] * 20 + [429] * 2)
        self.assertEqual([status("2001:db8:0:1::1"), status("192.0.2.1"), status("2001:db8::1", "b.test")], [200] * 3)

    def test_names_are_redirected(self):
        self.serve_site(self.a, redirect_to="a.test")
        for name in "www.a.test", "x.w.test":
            with Pending(self.connect(name), "POST", "/x%20y?z").connection.getresponse() as answer:
                self.assertEqual((answer.status, answer.headers["Location"]), (308, "https://a.test/x%20y?z"))
        self.assertEqual(self.who("A.test:443"), "a")

    def test_bad_keys_change_nothing(self):
        for top, keys, words in (
                ({"trusted_proxies": ["10.0.0.0/33"]}, {}, "trusted_proxies: item 1"),
                ({"trusted_proxies": ["cdn.test"]}, {}, "trusted_proxies: item 1"),
                ({"request_log": "all"}, {}, "request_log"), (None, {"redirect_to": "*.a.test"}, "redirect_to"),
                (None, {"max_body_bytes": 0}, "max_body_bytes")):
            self.assertIn(words, self.offer(site("a.test", self.a, **keys), top=top))


class Proxies(PublicCase):
    def setUp(self):
        super().setUp()
        self.serve_site(self.a, top={"trusted_proxies": ["127.0.0.2", "198.51.100.0/24", "2001:db8:c::/48"]})

    def plain_from(self, source):
        connection = http.client.HTTPConnection("127.0.0.1", self.http_port, PATIENCE_S, (source, 0))
        self.addCleanup(connection.close)
        return connection

    def test_the_visitor_is_the_last_that_no_trusted_proxy_is(self):
        connection = self.plain_from("127.0.0.2")
        for chain, visitor in (
                ("192.0.2.1", "192.0.2.1"), ("6.6.6.6, 192.0.2.1", "192.0.2.1"), ("", "127.0.0.2"),
                ("6.6.6.6, 2001:db8::1, 2001:db8:c::1,198.51.100.7", "2001:db8::1"), ("192.0.2.1:5000", "192.0.2.1"),
                ("[2001:db8::2]:5000", "2001:db8::2"), ("6.6.6.6, [2001:DB8::3], [2001:db8:c::1]:1", "2001:db8::3"),
                ("6.6.6.6, [2001:db8::4]:x", "127.0.0.2"),
                ("6.6.6.6, unknown", "127.0.0.2"), ("6.6.6.6, 198.51.100.7, unknown", "127.0.0.2")):
            headers = {**FORGED, "Host": "a.test", "X-Forwarded-For": chain, "X-Forwarded-Proto": "HTTPS",
                       "Connection": "keep-alive"}
            self.assert_vouches(Pending(connection, headers=headers).answer(), visitor, "https", 443)
            self.line_of(client=visitor)

    def test_nobody_else_is_believed(self):
        headers = {"Host": "a.test", "X-Forwarded-For": "192.0.2.1, 127.0.0.2", "X-Forwarded-Proto": "https"}
        self.assertEqual(self.ask(headers=headers)["x-forwarded-for"], ["127.0.0.1"])
        self.assertEqual(Pending(self.plain_from("127.0.0.1"), headers=headers).answer()["status"], 308)

    def test_a_visitor_without_tls_is_redirected(self):
        headers = {"Host": "a.test", "X-Forwarded-Proto": "https, http"}
        self.assertEqual(Pending(self.plain_from("127.0.0.2"), headers=headers).answer()["status"], 308)
        self.assertEqual(self.curl("--interface", "127.0.0.2", "-H", "X-Forwarded-Proto: http")[0], 308)
        self.assertEqual(self.curl("--interface", "127.0.0.2")[0], 200)


class Log(PublicCase):
    def test_a_line_for_each_request(self):
        self.serve_site(self.a)
        self.ask("PUT", '/a"b?token=secret', headers={"User-Agent": 'x" cause="y\t\x1b|}'})
        line = self.line_of(method="PUT")
        self.assertTrue(line.pop("bytes").isdigit() and line.pop("ms").isdigit())
        self.assertEqual(line, {"client": "127.0.0.1", "method": "PUT", "host": "a.test", "path": "/a#22b",
                                "protocol": "HTTP/1.1", "status": "200", "agent": "x#22 cause=#22y#09#1B#7C#7D"})
        connection = self.connect()
        for _ in range(300):
            Pending(connection, path="/" + "x" * 3000).answer()
        status = self.ask(headers={"Host": "a.test status=200"})["status"]
        self.assertIn(self.line_of(status=str(status))["host"], ("a.test#20status=200", "-"))
        wait_until(lambda: len(self.gateway.logged()) >= 302)
        self.assertEqual(len(self.gateway.logged()), 302)

    def test_each_answer_of_its_own_has_a_cause(self):
        self.set(site("a.test", self.a, max_body_bytes=1), site("b.test", self.target("dead")), top={"hold_s": 1})
        self.gateway.await_route(working=1)
        for status, words, arguments in (
                (404, "no site", {"headers": {"Host": "c.test"}}), (413, "larger", {"body": b"xx"}),
                (502, "closed the connection", {"path": "/mute"}),
                (503, "not running", {"headers": {"Host": "b.test"}})):
            with self.send("POST", **arguments).connection.getresponse() as answer:
                self.assertEqual(answer.status, status)
                self.assertIn("memories-gateway; error=", answer.headers["Proxy-Status"])
                text = answer.read().decode()
            self.assertIn(words, text)
            self.assertEqual(self.line_of(status=str(status))["cause"], text.strip())
        self.assertEqual(self.plain("a.test", "/" + "x" * 16300).status, 400)
        self.assertIn("15 KiB", self.line_of(status="400")["cause"])
        self.plain("a.test", "/plain")
        self.assertIn("no certificate", self.line_of(path="/plain")["cause"])
        self.ask(path="/broken")
        self.assertNotIn("cause", self.line_of(path="/broken", status="500"))

    def test_short_addresses_and_no_log(self):
        self.serve_site(self.a, top={"request_log": "off"})
        self.ask(path="/unseen")
        self.serve_site(self.a, top={"request_log": "short", "trusted_proxies": ["127.0.0.1"]})
        self.raw(b"no handshake\r\n\r\n").recv(1)
        for address, short in ("192.0.2.77", "192.0.2.0"), ("2001:db8:1:2::3", "2001:db8:1::"):
            self.ask(headers={"X-Forwarded-For": address})
            self.line_of(client=short)
        self.assertEqual(len(self.gateway.logged()), 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
