"""The server passes requests on to its worker, and keeps notes whatever that does."""
import contextlib
import http.client
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

from endpoint import Endpoint, begin_stream, send_chunk
from stage import WORKER_TOKEN, Site, Worker
from harness import PATIENCE_S, TOKEN, Answer, Server, program, wait_until

PLACES = 48
HAS_GDAL = os.environ.get("MEMORIES_HAVE_GDAL") != "no"
CHAT = {"messages": [{"role": "user", "content": "one two three"}]}


def state(server):
    answer = server.ask("GET", "/healthz", token=None)
    assert (answer.status, answer.headers["Memories-Notes"]) == (200, "ready"), answer
    return answer.headers["Memories-Worker"]


def await_state(server, part):
    wait_until(lambda: part in state(server), f"the worker's state to have {part!r}")


def figure(server, name):
    return int(re.search(rf"^memories_worker_{re.escape(name)} (\d+)$", server.ask("GET", "/metrics").body.decode(),
                         re.M)[1])


class Case(unittest.TestCase):
    def begin(self, path, body=None):
        """Sends a request, and returns its connection."""
        connection = http.client.HTTPConnection("127.0.0.1", self.server.port, timeout=PATIENCE_S)
        self.addCleanup(connection.close)
        connection.request("POST" if body else "GET", path, body and json.dumps(body),
                           {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"})
        return connection

    def check_notes(self):
        text = os.urandom(8).hex()
        self.assertEqual(self.server.ask("PUT", f"/v1/memories/{text}", {"text": text}).status, 201)
        self.assertEqual(self.server.ask("GET", f"/v1/memories/{text}").json["text"], text)

    def check_error(self, answer, status, code, part=""):
        self.assertEqual((answer.status, answer.json["error"]["code"]), (status, code), answer)
        self.assertIn(part, answer.json["error"]["message"])


class Messages(Case):
    """The worker is a site of the test's own."""

    @classmethod
    def setUpClass(cls):
        cls.site = cls.enterClassContext(Site({"/v1/ready": lambda exchange: exchange.reply(200, {})}))
        token = cls.enterClassContext(tempfile.NamedTemporaryFile("w"))
        print(WORKER_TOKEN, file=token, flush=True)
        cls.server = cls.enterClassContext(
            Server("--worker", f"127.0.0.1:{cls.site.server_port}", "--worker-token", token.name))

    def through(self, route):
        self.site.routes["/v1/sources/x"] = route
        return self.server.ask("GET", "/v1/sources/x")

    def test_the_worker_gets_the_query_and_the_servers_token(self):
        self.site.routes["/v1/sources/a/items/b%20%0D%0A"] = lambda exchange: exchange.reply(200, b"\0png", "image/png")
        answer = self.server.ask("GET", "/v1/sources/a/items/b%20%0d%0a?space=s&q=%26%C3%A4,:",
                                 headers={"Accept": "image/png", "Host": "notes.example:1", "Cookie": "c",
                                          "Memories-Base-Url": "http://other.example"})
        self.assertEqual((answer.body, answer.headers["Content-Type"]), (b"\0png", "image/png"))
        (_, target, headers, _), = (seen for seen in self.site.seen if "/a/" in seen[1])
        self.assertEqual(target, "/v1/sources/a/items/b%20%0D%0A?q=%26%C3%A4,:")
        self.assertEqual(dict(headers), {
            "Host": f"127.0.0.1:{self.site.server_port}", "Authorization": f"Bearer {WORKER_TOKEN}",
            "Accept": "image/png", "Memories-Base-Url": "http://notes.example:1"})

    def test_a_client_needs_a_token(self):
        self.assertEqual(self.server.ask("GET", "/v1/sources", token=WORKER_TOKEN).status, 401)

    def test_refusals_and_large_answers_pass_as_they_are(self):
        answer = self.through(lambda exchange: exchange.reply(429, b"later", headers={"Retry-After": 7}))
        self.assertEqual((answer.status, answer.headers["Retry-After"], answer.body), (429, "7", b"later"))
        large = os.urandom(3 << 20)
        self.assertTrue(self.through(lambda exchange: exchange.reply(200, large)).body == large)
        self.assertEqual(self.server.ask("HEAD", "/v1/sources/x").status, 200)
        wait_until(lambda: not figure(self.server, "waiting_calls"), "the places to be free")

    def test_an_answer_that_breaks_off_is_not_taken_for_a_whole_one(self):
        def breaking(begin):
            def route(exchange):
                begin(exchange)
                exchange.close_connection = True
            return route

        for raw in b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhalf", b"SSH-2.0\r\n":
            self.check_error(self.through(breaking(lambda exchange: exchange.wfile.write(raw))), 503, "worker_away")
        with self.assertRaises(http.client.IncompleteRead):
            self.through(breaking(lambda exchange: (begin_stream(exchange), send_chunk(exchange, b"half"))))


class WithWorker:
    """What holds by plain HTTP and through the gateways alike."""

    @classmethod
    def start(cls, worker_options=(), server_options=()):
        cls.endpoint = cls.enterClassContext(Endpoint(key=None))
        settings = {"models": [{"name": "large", "url": cls.endpoint.base_url}]}
        cls.catalogue = cls.enterClassContext(Site())
        if HAS_GDAL:
            settings["sources"] = [{"name": "s", "kind": "stac", "preset": "sentinel-2", "url": cls.catalogue.url}]
        cls.worker = cls.enterClassContext(Worker(settings, *worker_options))
        cls.server = cls.enterClassContext(Server(*cls.worker.server_options, *server_options))

    def setUp(self):
        self.endpoint.reset()
        await_state(self.server, "ready")

    def test_a_stream_passes_piece_by_piece_until_its_client_leaves(self):
        self.endpoint.paced = True
        connection = self.begin("/v1/chat/completions", {**CHAT, "stream": True})
        self.endpoint.release()
        self.assertTrue(connection.getresponse().readline().startswith(b"data: "))
        connection.close()
        wait_until(lambda: self.endpoint.left, "the endpoint to see its client leave")

    def test_a_client_that_leaves_before_any_answer_ends_the_call(self):
        self.endpoint.hanging = True
        failures = figure(self.server, 'failures_total{reason="unanswered"}')
        connection = self.begin("/v1/chat/completions", CHAT)
        wait_until(lambda: self.endpoint.waiting, "the request to reach the endpoint")
        connection.close()
        wait_until(lambda: self.endpoint.left and not figure(self.server, "waiting_calls"), "the call to end")
        self.assertEqual(figure(self.server, 'failures_total{reason="unanswered"}'), failures)

    def test_a_killed_worker_costs_only_its_calls(self):
        self.endpoint.hanging = True
        connection = self.begin("/v1/chat/completions", CHAT)
        wait_until(lambda: self.endpoint.waiting, "the request to reach the endpoint")
        self.worker.kill()
        self.check_error(Answer(connection.getresponse()), 503, "worker_away")
        self.check_error(self.server.ask("GET", "/v1/sources"), 503, "worker_away")
        await_state(self.server, "waiting: ")
        probed = subprocess.check_output([os.environ["MEMORIES_SERVER_PROGRAM"], "--probe", "--port",
                                          str(self.server.port)], text=True)
        self.assertRegex(probed, "^ready\twaiting: ")
        wait_until(lambda: not figure(self.server, "up"), "the figures to miss the worker")
        self.check_notes()
        self.worker.start(self.worker.port)
        self.assertEqual(self.server.ask("GET", "/v1/models").json["data"][0]["id"], "large")


class Plain(WithWorker, Case):
    @classmethod
    def setUpClass(cls):
        cls.start()

    @contextlib.contextmanager
    def hanging(self):
        self.worker.process.send_signal(signal.SIGSTOP)
        os.waitpid(self.worker.process.pid, os.WUNTRACED)
        try:
            yield
        finally:
            self.worker.process.send_signal(signal.SIGCONT)

    @unittest.skipUnless(HAS_GDAL, "the worker is built without GDAL")
    def test_a_search_for_scenes_ends_with_its_client(self):
        self.catalogue.routes["/search"] = lambda exchange: self.endpoint.wait(exchange, lambda: False)
        connection = self.begin("/v1/sources/s/value?bbox=15,48,15,48")
        wait_until(lambda: self.endpoint.waiting, "the request to reach the catalogue")
        connection.close()
        wait_until(lambda: self.endpoint.left, "the catalogue to see its client leave")

    def test_a_flood_for_a_worker_that_hangs_leaves_room_for_notes(self):
        with self.hanging():
            connections = [self.begin("/v1/sources") for _ in range(PLACES)]
            wait_until(lambda: figure(self.server, "waiting_calls") == PLACES, "all places to be taken")
            self.check_error(self.server.ask("GET", "/v1/sources"), 503, "worker_busy")
            self.assertGreaterEqual(figure(self.server, 'failures_total{reason="busy"}'), 1)
            self.check_notes()
            await_state(self.server, "waiting: got no reply")
        self.assertEqual({connection.getresponse().status for connection in connections}, {200})

    def test_a_server_stops_while_its_worker_hangs(self):
        with Server(*self.worker.server_options) as self.server, self.hanging():
            connection = self.begin("/v1/sources")
            wait_until(lambda: figure(self.server, "waiting_calls"), "the request to wait")
            self.server.stop()
            self.check_error(Answer(connection.getresponse()), 503, "worker_away", "stopping")

    def test_a_wrong_token_is_not_blamed_on_the_client(self):
        token = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("another-token", file=token, flush=True)
        with Server(*self.worker.server_options[:3], token.name) as server:
            self.check_error(server.ask("GET", "/v1/sources"), 503, "worker_away", "rejects this server's token")
            await_state(server, "rejects this server's token")
            self.assertNotIn("another-token", server.log())

    def test_the_token_does_not_leave_the_machine_in_the_clear(self):
        result = subprocess.run([program(), "--worker", "worker.invalid:1", "--worker-token", "/dev/null"],
                                capture_output=True, text=True)
        self.assertEqual(result.returncode, 2)
        self.assertIn("needs TLS", result.stderr)


@unittest.skipUnless(shutil.which("haproxy", path=os.environ["PATH"] + ":/usr/sbin"), "HAProxy is not installed")
class Tunnel(WithWorker, Case):
    @classmethod
    def certify(cls):
        path = os.path.join(cls.enterClassContext(tempfile.TemporaryDirectory()), "certificate.pem")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/CN=memories-server", "-out", path, "-keyout", path + ".key"],
                       check=True, capture_output=True)
        return path

    @classmethod
    def setUpClass(cls):
        certificate = cls.certify()
        cls.start(("--gateway", "--certificate", certificate, "--key", certificate + ".key"),
                  ("--gateway", "--worker-authority", certificate, "--request-timeout", "1"))

    def test_a_model_may_be_silent_for_longer_than_a_client(self):
        self.endpoint.paced = True
        stream = self.begin("/v1/chat/completions", {**CHAT, "stream": True})
        self.endpoint.release()
        response = stream.getresponse()
        self.endpoint.hanging = True
        whole = self.begin("/v1/chat/completions", CHAT)
        time.sleep(7)  # a client may pause for six times --request-timeout
        self.endpoint.hanging = self.endpoint.paced = False
        self.assertTrue(response.read().endswith(b"data: [DONE]\n\n"))
        self.assertEqual(whole.getresponse().status, 200)

    def test_another_authority_is_not_trusted(self):
        with Server(*self.worker.server_options, "--gateway", "--worker-authority", self.certify()) as server:
            self.check_error(server.ask("GET", "/v1/sources"), 503, "worker_away",
                             "does not trust that server's certificate")


if __name__ == "__main__":
    unittest.main()
