"""Nothing is fetched that the configuration does not name, by libcurl or by GDAL. Each server here is the test's own.

libcurl resolves names that end in .localhost by itself, to loopback. They stand for names with a private address.
"""
import gzip
import json
import signal
import ssl
import subprocess
import threading
import unittest

from driven import DrivenCase, Driver
from stage import Site


def hello(exchange):
    exchange.reply(200, b"hello")


class Guard(DrivenCase):
    @classmethod
    def environment(cls):
        """Each of these would lead to `other`, if it were obeyed."""
        cls.other = cls.enterClassContext(Site({"/hello": hello}))
        cls.write(".netrc", "default login me password secret\n")
        proxies = ("http_proxy", "https_proxy", "all_proxy", "ALL_PROXY", "GDAL_HTTP_PROXY", "PROJ_NETWORK_ENDPOINT")
        return {**dict.fromkeys(proxies, cls.other.url), "no_proxy": "", "NO_PROXY": "", "HOME": cls.directory,
                "PROJ_NETWORK": "ON"}

    def setUp(self):
        super().setUp()
        self.site.routes.update({"/hello": hello, "/digits": self.write("digits", "0123456789")})
        self.release = threading.Event()
        self.addCleanup(self.release.set)

    def tearDown(self):
        self.assertEqual(self.other.seen, [])

    def fetch(self, route, **arguments):
        if callable(route):
            self.site.routes["/route"], route = route, "/route"
        return self.call("fetch", url=self.site.url + route, **arguments)

    def fetch_from(self, url, **arguments):
        return self.call("fetch", url=url, prefixes=[url], **arguments)

    def raw(self, reply, then_wait=False):
        def route(exchange):
            exchange.wfile.write(reply)
            exchange.close_connection = True
            if then_wait:
                self.release.wait()
        return route

    def test_no_proxy_and_no_netrc(self):
        self.assertEqual(self.fetch("/hello"), {"status": 200, "total_bytes": 5, "reply": "hello"})
        self.assertNotIn("Authorization", self.site.seen[0][2])

    def test_body_and_key_are_sent_once(self):
        self.fetch("/hello", body="[1]", bearer="key")
        self.fetch("/hello")
        self.assertEqual([(method, headers["Authorization"], body) for method, _, headers, body in self.site.seen],
                         [("POST", "Bearer key", b"[1]"), ("GET", None, b"")])
        self.assert_fails(self.fetch("/hello", bearer="key\r\nHost: x"), "line break")

    def test_what_is_out_of_reach_is_not_asked_for(self):
        self.assert_fails(self.call("fetch", url=self.other.url + "/hello"), "502 out_of_reach.*assets_from")
        for path in ("/a/../hello", "/a/%2e%2e/hello", "/a/..%2Fhello", "/ab"):
            self.assert_fails(self.fetch(path, prefixes=[self.site.url + "/a"]), "502 out_of_reach")
        self.assertEqual(self.site.seen, [])

    def test_what_was_judged_is_what_is_sent(self):
        self.fetch("/a/../hello?x=%2F#part", prefixes=[self.site.url + "/hello"])
        self.assertEqual(self.site.seen[0][1], "/hello?x=%2F")

    def test_redirects_are_told_without_their_query(self):
        for status in (301, 302, 303, 307, 308):
            location = {"Location": self.other.url + "/hello?signature=secret"}
            result = self.fetch(lambda exchange: exchange.reply(status, b"", headers=location))
            self.assert_fails(result, f"502 redirected.* to {self.other.url}/hello,")
            self.assertNotIn("secret", result["error"])

    def test_a_name_with_a_private_address_needs_leave_also_on_a_kept_connection(self):
        url = f"http://files.localhost:{self.site.server_port}/hello"
        self.assert_fails(self.fetch_from(url), "502 out_of_reach.*not public.*allow_addresses")
        self.assert_fails(self.fetch_from(url, addresses=["127.0.0.2"]), "not public")
        self.assertEqual(self.site.seen, [])
        self.assertEqual(self.fetch_from(url, addresses=["127.0.0.0/8"])["reply"], "hello")
        self.assert_fails(self.fetch_from(url), "address 127.0.0.1, which is not public")
        self.assertEqual(len(self.site.seen), 1)
        self.assertEqual(self.fetch_from(url.replace("files.", ""))["reply"], "hello")

    def test_connections_are_kept(self):
        ports = {self.fetch(lambda exchange: exchange.reply(200, exchange.client_address))["reply"] for _ in range(3)}
        self.assertEqual(len(ports), 1)

    def test_an_authority_is_trusted_only_by_its_source(self):
        key, certificate = self.path("key"), self.path("certificate")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=site", "-addext", "subjectAltName=DNS:localhost", "-keyout", key,
                        "-out", certificate], check=True, capture_output=True)
        context, site = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), Site({"/hello": hello})
        context.load_cert_chain(certificate, key)
        site.socket, site.handle_error = context.wrap_socket(site.socket, server_side=True), lambda *_: None
        url = f"https://localhost:{site.server_port}/hello"
        with site, open(certificate) as file:
            authority = file.read()
            self.assertEqual(self.fetch_from(url, authority=authority)["reply"], "hello")
            self.assert_fails(self.fetch_from(url), "is not trusted.*`authority`")
            other_name = url.replace("localhost", "127.0.0.1")
            self.assert_fails(self.fetch_from(other_name, authority=authority), "is not trusted")
        self.assertEqual(len(site.seen), 1)

    def test_sizes_are_limited_also_unpacked(self):
        def packed(exchange):
            exchange.reply(200, gzip.compress(b"x" * 100000), headers={"Content-Encoding": "gzip"})
        self.assertEqual(self.fetch(packed, bytes_max=100000)["reply"], "x" * 100000)
        self.assert_fails(self.fetch(packed, bytes_max=99999), "502 reply_too_large")
        self.assert_fails(self.fetch("/hello", bytes_max=4), "502 reply_too_large")
        self.assert_fails(self.fetch(self.raw(b"HTTP/1.1 200 OK\r\n" + (b"A: " + b"b" * 999 + b"\r\n") * 99)), "head")

    def test_time_is_limited(self):
        half = b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nha"
        self.assert_fails(self.fetch(self.raw(b"", then_wait=True), timeout_ms=50), "504 timeout.*has not responded")
        self.assert_fails(self.fetch(self.raw(half, then_wait=True), silence_ms=50), "504 timeout")
        self.assertEqual(self.fetch("/hello")["reply"], "hello")

    def test_replies_that_are_not_whole(self):
        self.assert_fails(self.fetch(self.raw(b"HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nha")),
                          "502.*was interrupted")
        self.assert_fails(self.fetch(self.raw(b"HTTP/1.1 200 OK\r\nContent-")), "^502")
        self.assert_fails(self.fetch(self.raw(b"SSH-2.0\r\n")), "502 unreachable")

    def test_ranges(self):
        self.assertEqual(self.fetch("/digits", offset=2, count=3), {"status": 206, "total_bytes": 10, "reply": "234"})
        self.assertEqual(self.fetch("/digits", offset=8, count=5)["reply"], "89")
        self.assertEqual(self.fetch("/hello", count=5)["reply"], "hello")
        self.assert_fails(self.fetch("/hello", count=4), "502 no_ranges")
        self.assert_fails(self.fetch("/hello", offset=1, count=5), "502 no_ranges")
        for wrong in ("bytes 0-2/10", "bytes 2-3/10", "bytes 2-5/10", "bytes 2-4/3", "bytes 2-4/-1", "bytes 2-4", "",
                      "bytes 2-4/99999999999999999999"):
            result = self.fetch(lambda exchange: exchange.reply(206, b"234", headers={"Content-Range": wrong}),
                                offset=2, count=3)
            self.assert_fails(result, "a different range")

    def test_stopping_ends_a_request(self):
        with Driver() as driver:
            self.site.routes["/stop"] = lambda _: (driver.process.send_signal(signal.SIGUSR1), self.release.wait())
            result = driver.call("fetch", url=self.site.url + "/stop", prefixes=[self.site.url])
            self.assert_fails(result, "503 stopping")

    def test_gdal_has_few_drivers_and_proj_no_network(self):
        self.assertEqual(self.call("describe_gdal"), {
            "drivers": ["GTiff", "MEM", "PNG", "FlatGeobuf", "GeoJSON", "GPKG"], "has_proj_network": False})

    def test_gdal_has_no_file_systems_that_go_out(self):
        self.assertTrue(self.call("open_as_gdal", path=self.path("digits"))["is_open"])
        for prefix in ("/vsicurl/", "/vsicurl?url=", "/vsicurl_streaming/", "/vsiwebhdfs/", "/vsigzip//vsicurl/",
                       "/vsisubfile/0_5,/vsicurl/", "/vsifetch/"):
            self.assertFalse(self.call("open_as_gdal", path=prefix + self.other.url + "/hello")["is_open"], prefix)

    def test_vector_files_lead_nowhere(self):
        features = {"type": "FeatureCollection", "features": []}
        self.assertEqual(self.call("open_vector", path=self.write("plain", json.dumps(features))), {})
        link = {"type": "link", "properties": {"href": self.other.url + "/hello", "type": "ogcwkt"}}
        self.assert_fails(self.call("open_vector", path=self.write("linked", json.dumps({**features, "crs": link}))),
                          "reference system as a link")
        virtual = (f'<OGRVRTDataSource><OGRVRTLayer name="plain"><SrcDataSource>{self.path("plain")}</SrcDataSource>'
                   "</OGRVRTLayer></OGRVRTDataSource>")
        self.assert_fails(self.call("open_vector", path=self.write("a.vrt", virtual)), "is not a GeoPackage")
        for name in (self.other.url + "/hello", json.dumps(features)):
            self.assert_fails(self.call("open_vector", path=name), "can't read")


if __name__ == "__main__":
    unittest.main()
