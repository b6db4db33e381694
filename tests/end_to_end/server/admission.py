"""Tokens, origins, sizes and deadlines: the server and its gateway each refuse the same, in the same words."""
import base64
import contextlib
import json
import select
import socket
import time
import unittest

from harness import TOKEN, Server, wait_until
from wire import LINES, MIB, chunked, connect, exchange, head, read_answer, refusal

TOKENS = {"reader": ("read", "*"), "anna": ("write", "anna"), "replica": ("replicate", "*"), "a,b": ("read", "*")}
NOTE = {"text": "hail"}


def basic(credentials):
    return {"Authorization": "Basic " + base64.b64encode(credentials.encode()).decode()}


def lines(count, prefix):
    return b"".join(json.dumps({"id": f"{prefix}{i}", "text": "-" * 60000}).encode() + b"\n" for i in range(count))


class Direct(unittest.TestCase):
    options = ()

    @classmethod
    def setUpClass(cls):
        cls.server = Server(*cls.options, "--request-timeout", "120", tokens=TOKENS).start()
        cls.addClassCleanup(cls.server.__exit__)
        cls.ask = cls.server.ask

    def test_old_routes_need_no_token(self):
        foreign = {"Origin": "https://elsewhere.example", "Host": "elsewhere.example"}
        health = self.ask("GET", "/healthz?space=%00", token=None, headers=foreign)
        self.assertEqual((health.body, health.headers["Memories-Notes"]), (b'{"status":"ok"}', "ready"))
        self.assertIn("uptime_s", self.ask("GET", "/v1/info", token="wrong").json)
        for path in "/", "/v1", "/v1/memories/":
            answer = self.ask("GET", path, token=None)
            self.assertEqual((answer.status, answer.body), (404, b'{"error":"not found"}'))
        for path in "/healthz", "/nowhere":
            answer = self.ask("POST", path, b"hi", token=None)
            self.assertEqual((answer.status, answer.headers["Allow"], answer.body),
                             (405, "GET, HEAD", b'{"error":"method not allowed"}'))

    def test_other_methods_are_named(self):
        answer = self.ask("POST", "/v1/memories/a", NOTE)
        self.assertEqual(refusal(answer), (405, "method_not_allowed"))
        self.assertEqual(answer.headers["Allow"], "GET, HEAD, PUT, PATCH, DELETE")

    def test_tokens(self):
        for path in "/v1/memories", "/%761/memorie%73", "/metrics", "/ogc":
            self.assertEqual(refusal(self.ask("GET", path, token=None)), (401, "missing_token"))
        for token in "wrong", TOKEN[:-1], TOKEN + "x", TOKEN.upper():
            self.assertEqual(refusal(self.ask("GET", "/metrics", token=token)), (401, "invalid_token"))
        for headers in (basic(f"anybody:{TOKEN}"), basic(f":{TOKEN}"), {"Authorization": f"bearer  {TOKEN}"},
                        {"Authorization": "Bearer a,b"}):
            self.assertEqual(self.ask("GET", "/metrics", headers=headers).status, 200, headers)
        for headers in basic(f"{TOKEN}:"), basic(TOKEN), {"Authorization": "Basic !"}, {"Authorization": TOKEN}:
            self.assertEqual(self.ask("GET", "/metrics", headers=headers).status, 401, headers)

    def test_only_people_and_gis_clients_are_asked_for_a_password(self):
        for headers, scheme in (({}, "Basic"), (basic("a:b"), "Basic"), ({"Sec-Fetch-Mode": "navigate"}, "Basic"),
                                ({"Sec-Fetch-Mode": "cors"}, "Bearer"), ({"Authorization": "Bearer b"}, "Bearer")):
            answer = self.ask("GET", "/ogc", token=None, headers=headers)
            self.assertEqual(answer.headers.get_all("WWW-Authenticate"), [f'{scheme} realm="memories"'], headers)

    def test_rights(self):
        self.assertEqual(self.ask("POST", "/v1/search", {"query": "hail"}, token="reader").status, 200)
        for method, path, token in (("PUT", "/v1/memories/a", "reader"), ("DELETE", "/v1/memories/a", "reader"),
                                    ("POST", "/v1/memories", "reader"), ("POST", "/v1/changes", TOKEN)):
            self.assertEqual(refusal(self.ask(method, path, NOTE, token=token)), (403, "insufficient_right"))

    def test_spaces(self):
        self.assertEqual(self.ask("PUT", "/v1/memories/hers", NOTE, token="anna").status, 201)
        self.assertEqual(self.ask("GET", "/v1/memories/hers").status, 404)
        for token in TOKEN, "anna":
            self.assertEqual(self.ask("GET", "/v1/memories/hers?space=%61nna", token=token).status, 200)
        self.assertEqual(refusal(self.ask("GET", "/v1/memories?space=default", token="anna")), (403, "foreign_space"))
        self.assertEqual(self.ask("GET", "/v1/memories?%73pace=default", token="anna").status, 403)
        self.assertEqual(refusal(self.ask("GET", "/metrics", token="anna")), (403, "foreign_space"))
        for query in "space=a/b", "space=", "space=a&space=b":
            self.assertEqual(refusal(self.ask("GET", f"/v1/memories?{query}")), (400, "invalid_value"))

    def test_a_refusal_does_not_wait_for_the_body(self):
        for token, length, status in (None, 9, 401), ("reader", 9, 403), (TOKEN, MIB + 1, 413):
            request = head("PUT", "/v1/memories/a", {"Content-Length": length, "Expect": "100-continue"}, token)
            with connect(self.server) as connection:
                connection.sendall(request)
                self.assertEqual(connection.recv(12), b"HTTP/1.1 %d" % status)

    def test_a_client_that_sends_first_still_reads_its_refusal(self):
        for path, token, status in (("/v1/search", TOKEN, 413), ("/v1/memories", TOKEN, 413), ("/v1/search", None, 401),
                                    ("/v1/memories", "reader", 403)) * 5:
            with connect(self.server) as connection:
                with contextlib.suppress(ConnectionError):  # on a busy machine the server does not wait for all of it
                    connection.sendall(head("POST", path, {"Content-Length": 2 * MIB}, token) + bytes(2 * MIB))
                self.assertEqual(refusal(read_answer(connection))[0], status)

    def test_sizes(self):
        body = json.dumps({"query": "hail"}).encode().ljust(MIB)
        start = head("POST", "/v1/search", {"Transfer-Encoding": "chunked"})
        self.assertEqual(self.ask("POST", "/v1/search", body).status, 200)
        self.assertEqual(exchange(self.server, start + chunked(body)).status, 200)
        self.assertEqual(refusal(exchange(self.server, start + chunked(body + b" "))), (413, "too_large"))
        too_much = head("POST", "/v1/memories", {**LINES, "Content-Length": (1 << 30) + 1})
        self.assertEqual(refusal(exchange(self.server, too_much)), (413, "too_large"))
        self.assertEqual(self.ask("POST", "/v1/search", b"x", headers={"Content-Encoding": "gzip"}).status, 415)

    def test_bulk_goes_in_by_chunks_and_comes_out_as_a_stream(self):
        start = head("POST", "/v1/memories?space=bulk", {**LINES, "Transfer-Encoding": "chunked"})
        self.assertEqual(exchange(self.server, start + chunked(lines(40, "n"))).json["count"], 40)
        exported = self.ask("GET", "/v1/memories?space=bulk&f=jsonl").body.splitlines()
        self.assertEqual({json.loads(line)["id"] for line in exported}, {f"n{i}" for i in range(40)})
        self.assertEqual(len(self.ask("GET", "/v1/memories?space=bulk&limit=30").json["memories"]), 30)

    def test_each_name_of_json_lines_allows_a_large_body(self):
        for name in "application/ndjson", "application/JSONL; charset=utf-8":
            answer = self.ask("POST", "/v1/memories", b'{"text": ""}'.ljust(MIB + 1), headers={"Content-Type": name})
            self.assertEqual((answer.status, answer.json["count"]), (200, 1))

    def test_nothing_follows_the_head_of_an_answer_without_a_body(self):
        def fields(request):
            with connect(self.server) as connection, connection.makefile("rb") as stream:
                connection.sendall(request + head("GET", "/healthz", {"Connection": "close"}))
                first, rest = stream.read().split(b"\r\n\r\n", 1)
            self.assertIn(rest[:12], (b"", b"HTTP/1.1 200"))
            return first.lower().split(b"\r\n")

        self.ask("POST", "/v1/memories?space=heads", b'{"text": ""}\n' * 300, headers=LINES)
        self.assertIn(b"http/1.1 200 ok", fields(head("HEAD", "/v1/memories?space=heads&f=jsonl")))
        self.ask("PUT", "/v1/memories/same", NOTE)
        whole = self.ask("GET", "/v1/memories/same")
        unchanged = fields(head("GET", "/v1/memories/same", {"If-None-Match": whole.headers["ETag"]}))
        self.assertIn(b"http/1.1 304 not modified", unchanged)
        self.assertLessEqual({field for field in unchanged if field.startswith(b"content-length")},
                             {b"content-length: %d" % len(whole.body)})

    def test_the_target_may_be_a_whole_url(self):
        for token, status in (TOKEN, 200), (None, 401):
            answer = exchange(self.server, head("GET", "http://localhost/v1/memories?limit=1", token=token))
            self.assertEqual(answer.status, status)

    def test_paths_and_parameters_are_text(self):
        self.assertEqual(self.ask("PUT", "/v1/memories/a%2Fb+%2541%C3%A4", NOTE).json["id"], "a/b+%41ä")
        for path in "/v1/memories/a%00b", "/v1/memories/%FF", "/v1/memories?tag.a=%00", "/v1/memories?tag.%FF=a":
            self.assertEqual(refusal(self.ask("GET", path)), (400, "invalid_value"), path)

    def test_origins(self):
        self.assertEqual(self.ask("GET", "/metrics", headers={"Origin": self.server.url}).status, 200)
        for headers in ({"Origin": "http://elsewhere.example"}, {"Origin": "null"}, {"Origin": "http://127.0.0.1:1"},
                        {"Origin": "http://rebound.example", "Host": "rebound.example"}):
            for path in "/metrics", "/openapi.json":
                self.assertEqual(refusal(self.ask("GET", path, headers=headers)), (403, "foreign_origin"), headers)

    def test_links_come_from_a_checked_host(self):
        for host in "notes.example:81", "[2001:db8::1]:81":
            links = self.ask("GET", "/ogc", headers={"Host": host, "X-Forwarded-Proto": "https"}).json["links"]
            self.assertTrue(all(link["href"].startswith(f"http://{host}/") for link in links), links)
        for host in 'a"b', "a/b", "a@b", "[::1", "a:b", "a" * 300:
            self.assertEqual(self.ask("GET", "/ogc", headers={"Host": host}).status, 400, host)

    def test_metrics_count_by_route_and_status(self):
        def figures():
            text = self.ask("GET", "/metrics").body.decode()
            return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in text.splitlines()
                                                           if not line.startswith("#"))}

        before = figures()
        self.ask("PUT", "/v1/memories/counted", NOTE)
        for name in "x", "y":
            self.ask("DELETE", f"/v1/memories/{name}")
        grown = {name: value - before.get(name, 0) for name, value in figures().items()}
        labels = 'method="DELETE",route="/v1/memories/*"'
        self.assertEqual((grown["memories_notes"], grown["memories_revision"]), (1, 1))
        self.assertEqual(grown[f'memories_http_requests_total{{{labels},status="404"}}'], 2)
        self.assertEqual(grown[f'memories_http_request_duration_seconds_bucket{{{labels},le="+Inf"}}'], 2)

    def test_slow_clients_end_and_patient_ones_do_not(self):
        timeout_s = 4
        body = lines(20, "slow")
        with Server(*self.options, "--request-timeout", str(timeout_s)) as server, connect(server) as poll, \
                connect(server) as upload, connect(server) as silent, connect(server) as slow_head, \
                connect(server) as slow_body:
            poll.sendall(head("GET", "/v1/changes?after=0&wait=60"))
            upload.sendall(head("POST", "/v1/memories", {**LINES, "Content-Length": len(body)}))
            slow_head.sendall(b"GET /healthz HTTP/1.1\r\nX-Slow: ")
            slow_body.sendall(head("PUT", "/v1/memories/a", {"Content-Length": 100000}))
            waiting, began = [silent, slow_head, slow_body], time.monotonic()
            for at in range(0, len(body), 70000):  # a step of progress each time, for longer than the timeout
                upload.sendall(body[at:at + 70000])
                waiting = self.trickle(waiting, silent)
            self.assertGreater(time.monotonic() - began, timeout_s)
            self.assertEqual(read_answer(upload).json["count"], 20)
            self.assertTrue(read_answer(poll).json["changes"])
            while waiting:
                waiting = self.trickle(waiting, silent)
                self.assertLess(time.monotonic() - began, 120)

    def test_a_client_that_does_not_read_is_ended(self):
        def is_open():
            """A socket that no process has any more has the inode 0."""
            with open("/proc/net/tcp") as table:
                return any(row[1:3] == ends and row[9] != "0" for row in map(str.split, table))

        with Server(*self.options) as server:
            self.assertEqual(server.ask("POST", "/v1/memories", lines(60, "n"), headers=LINES).status, 200)
            server.stop()
            server.command += ["--request-timeout", "2"]
            with connect(server.start()) as reader:
                ends = [f"0100007F:{port:04X}" for port in (server.port, reader.getsockname()[1])]
                reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
                reader.sendall(head("GET", "/v1/memories?f=jsonl"))
                self.assertEqual(reader.recv(12), b"HTTP/1.1 200")
                wait_until(is_open, "the connection to show")
                wait_until(lambda: not is_open(), "the connection to be closed")

    @staticmethod
    def trickle(connections, silent):
        """Sends a byte on each but the silent one. Returns those that the server has not ended."""
        time.sleep(0.3)
        left = [each for each in connections if not select.select([each], [], [], 0)[0]]
        for connection in left:
            if connection is not silent:
                connection.send(b"x")
        return left


class BehindGateway(Direct):
    options = ("--gateway",)


if __name__ == "__main__":
    unittest.main()
