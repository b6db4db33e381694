"""The gateway with the real HAProxy: TLS, rates, its life, the tunnel, and other services.

gateway.sh gives it a network of its own, in which FAR is not on loopback, and where resolv.conf names 127.0.0.1.
"""
import contextlib
import http.server
import json
import os
import re
import select
import signal
import socket
import ssl
import struct
import subprocess
import tempfile
import threading
import unittest

from harness import TOKEN, Server, program, wait_until
from wire import Identity, connect, exchange, haproxy_of, head, read_answer, refusal, status_of, temporary_directories

FAR = "192.0.2.1"
NOTE = {"text": "hail"}
needs_namespaces = unittest.skipUnless(os.environ.get("MEMORIES_TEST_ALONE"), "no network of its own")


def setUpModule():
    global directory, OWN, SITE, REPLICA_TOKEN
    directory = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(directory.cleanup)
    OWN, SITE = Identity(directory.name, "memories-server"), Identity(directory.name, "notes.example")
    REPLICA_TOKEN = f"{directory.name}/token"
    with open(REPLICA_TOKEN, "w") as file:
        print("replica", file=file)


def without_data(server):
    at = server.command.index("--data")
    del server.command[at:at + 2]
    return server


def notes_state(server):
    return server.ask("GET", "/healthz").headers["Memories-Notes"]


def haproxy_version():
    told = subprocess.check_output(["haproxy", "-v"], env={"PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"}, text=True)
    return tuple(map(int, re.search(r"version (\d+)\.(\d+)", told).groups()))


def has_ended(pid):
    status = status_of(pid)
    return not status or (status["State"].startswith("Z") and status["Threads"] == "1")


class Front(unittest.TestCase):
    def test_one_port_has_two_certificates_and_plain_http(self):
        with Server("--gateway", "--certificate", OWN.certificate, "--key", OWN.key, "--site-certificate",
                    SITE.both) as server:
            for identity in OWN, SITE:
                site = {"Host": identity.name, "Origin": f"https://{identity.name}"}
                links = identity.exchange(server, head("GET", "/ogc", site)).json["links"]
                self.assertTrue(links[0]["href"].startswith(f"https://{identity.name}/"), links)
            self.assertEqual(server.ask("GET", "/ogc").status, 200)
            subprocess.run([program(), "--check", "--port", str(server.port)], check=True)
            for broken in (b"nonsense\r\n\r\n", head("GET", "/v1/memories?q=a b"), head("GET", "/", {"A b": "c"}),
                           head("GET", "/", {"Long": "x" * 100000}), head("PUT", "/", {"Content-Length": "many"})):
                for send in exchange, OWN.exchange:
                    self.assertEqual(refusal(send(server, broken)), (400, "bad_request"), broken[:60])

    def test_a_client_that_closes_its_half_gets_its_answer(self):
        """With TCP_CORK, the request and its end arrive together."""
        context = ssl.create_default_context(cafile=OWN.certificate)
        with Server("--gateway", "--certificate", OWN.both) as server:
            for has_tls in (False, True) * 5:
                plain = connect(server)
                with context.wrap_socket(plain, server_hostname=OWN.name) if has_tls else plain as connection:
                    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_CORK, 1)
                    connection.sendall(head("GET", "/v1/memories"))
                    socket.socket.shutdown(connection, socket.SHUT_WR)
                    self.assertEqual(read_answer(connection).status, 200)

    @needs_namespaces
    def test_no_token_is_taken_in_the_clear_from_afar(self):
        for options in (), ("--gateway", "--certificate", OWN.both):
            with Server(*options) as server:
                for path in "/metrics", "/%6detrics", "/v1/memories/a":
                    answer = exchange(server, head("GET", path, {"X-Forwarded-Proto": "https"}), FAR)
                    self.assertEqual(refusal(answer), (403, "https_required"))
                    self.assertIn("https", answer.json["error"]["message"])
                self.assertIn(exchange(server, head("GET", "/%761/memories/%"), FAR).status, (400, 403))
                answer = exchange(server, head("GET", "/metrics", token=None), FAR)
                self.assertEqual((answer.status, answer.headers["WWW-Authenticate"][:6]), (401, "Bearer"))
                self.assertEqual(exchange(server, head("GET", "/healthz", token=None), FAR).status, 200)
                if options:
                    self.assertEqual(OWN.exchange(server, head("GET", "/metrics"), FAR).status, 200)
            with Server(*options, "--plain") as server:
                self.assertEqual(exchange(server, head("GET", "/metrics"), FAR).status, 200)

    def test_rates_are_those_of_one_token(self):
        def statuses(token, method, path, body=None):
            return [server.ask(method, path, body, token).status for _ in range(12)]

        tokens = {"reader": ("read", "*"), "replica": ("replicate", "*")}
        with Server("--gateway", "--rate", "6", "--write-rate", "2", tokens=tokens) as server:
            writes = statuses(TOKEN, "PUT", "/v1/memories/a", NOTE)
            self.assertEqual(writes[:2], [201, 200])
            self.assertIn(429, writes)
            self.assertEqual(server.ask("POST", "/v1/search", {"query": "hail"}).status, 200)
            self.assertEqual(statuses("reader", "GET", "/v1/memories/a")[:6], [200] * 6)
            answer = wait_until(lambda: (a := server.ask("GET", "/metrics", token="reader")).status != 200 and a, "429")
            self.assertEqual((refusal(answer), answer.headers["Retry-After"]), ((429, "rate_limit_exceeded"), "10"))
            self.assertEqual(set(statuses("replica", "PUT", "/v1/memories/a", NOTE)), {200})
            self.assertEqual(set(statuses("reader", "GET", "/healthz")), {200})

    def test_tools_that_write_count_as_writes(self):
        def fails(name, **arguments):
            answer = server.ask("POST", "/mcp", {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                                                 "params": {"name": name, "arguments": arguments}})
            self.assertNotIn("Memories-Wrote", answer.headers)
            return answer.json["result"]["isError"] and answer.json["result"]["content"][0]["text"]

        with Server("--gateway", "--write-rate", "2") as server:
            self.assertEqual([fails("recall") for _ in range(3)], [False] * 3)
            failures = [fails("remember", text=f"hail {number}") for number in range(12)]
            self.assertEqual(failures[:2], [False] * 2)
            self.assertIn("its rate limit of 2 changes", next(filter(None, failures), ""))
            self.assertFalse(fails("recall"))
            self.assertEqual(len(server.ask("GET", "/v1/memories").json["memories"]), failures.count(False))

    def test_each_call_of_a_batch_counts(self):
        def made(count, token, name, **arguments):
            batch = [{"jsonrpc": "2.0", "id": id, "method": "tools/call",
                      "params": {"name": name, "arguments": arguments}} for id in range(count)]
            answer = server.ask("POST", "/mcp", batch, token)
            self.assertNotIn("Memories-More-Calls", answer.headers)
            return sum(not each["result"]["isError"] for each in answer.json)

        tokens = {"reader": ("read", "*"), "replica": ("replicate", "*")}
        with Server("--gateway", "--rate", "90", "--write-rate", "9", tokens=tokens) as server:
            self.assertEqual(made(70, "reader", "recall"), 70)
            self.assertIn(made(100, "reader", "recall"), range(20, 80))  # more than 20 once the count fades
            self.assertEqual(made(12, TOKEN, "remember", **NOTE), 9)
            self.assertLess(made(12, TOKEN, "remember", **NOTE), 8)
            self.assertEqual(made(100, "replica", "remember", **NOTE), 100)

    def test_stalled_clients_without_a_token_keep_nobody_out(self):
        with Server("--gateway", "--request-timeout", "120") as server, contextlib.ExitStack() as stack:
            stalled = [stack.enter_context(connect(server)) for _ in range(300)]
            for connection in stalled:
                connection.sendall(head("POST", "/nowhere", {"Content-Length": 100000}, token=None))
            wait_until(lambda: len(select.select(stalled, [], [], 0)[0]) >= 64, "their places to be taken")
            for _ in range(10):
                self.assertEqual((server.ask("GET", "/v1/memories").status, notes_state(server)), (200, "ready"))

    def test_a_waiting_client_gets_keep_alives(self):
        with Server("--gateway") as server, connect(server) as poll:
            poll.sendall(head("GET", "/v1/changes?after=0&wait=25"))
            command = ["ss", "-Htno", f"sport = {server.port} and dport = {poll.getsockname()[1]}"]
            wait_until(lambda: re.search(r"keepalive,\d+sec", subprocess.check_output(command, text=True)),
                       "a keep-alive that is due in less than a minute")

    def test_one_token_leaves_places_for_others(self):
        with Server("--gateway", tokens={"reader": ("read", "*")}) as server, contextlib.ExitStack() as stack:
            polls = [stack.enter_context(connect(server)) for _ in range(260)]
            for poll in polls:
                poll.sendall(head("GET", "/v1/changes?after=0&wait=60", token="reader"))
            wait_until(lambda: select.select(polls, [], [], 1)[0], "a refusal")
            self.assertEqual(server.ask("PUT", "/v1/memories/a", NOTE).status, 201)
            self.assertEqual({read_answer(poll).status for poll in polls}, {200, 429})


class Life(unittest.TestCase):
    def test_it_dies_with_the_server_and_the_next_one_cleans_up(self):
        with Server("--gateway") as server:
            haproxy, left = haproxy_of(server), temporary_directories(server)
            server.kill()
            wait_until(lambda: has_ended(haproxy), "HAProxy to end")
            server.start(server.port)
            self.assertEqual(len(temporary_directories(server)), 1)
            self.assertNotEqual(temporary_directories(server), left)
            with Server("--gateway", environment={"TMPDIR": server.directory.name}):
                self.assertEqual(len(temporary_directories(server)), 2)
            self.assertEqual(notes_state(server), "ready")
            haproxy = haproxy_of(server)
            server.stop()
            self.assertEqual((temporary_directories(server), status_of(haproxy)), ([], {}))

    def test_it_outlasts_a_signal_to_all_processes_and_stops_without_a_word(self):
        with Server("--gateway") as server:
            haproxy = haproxy_of(server)
            os.kill(haproxy, signal.SIGTERM)
            self.assertEqual((notes_state(server), haproxy_of(server)), ("ready", haproxy))
            server.stop()
            self.assertRegex(server.log(), r"\A.* listens on .*\n.* ended by SIGTERM .*\n\Z")

    def test_it_is_started_again(self):
        with Server("--gateway") as server:
            first = haproxy_of(server)
            os.kill(first, signal.SIGKILL)
            wait_until(lambda: not status_of(first), "HAProxy to end")
            self.assertEqual(notes_state(server), "ready")
            self.assertIn("restarting the gateway", server.log())

    def test_the_server_gives_up_when_it_ends_again_and_again(self):
        with Server("--gateway") as server:
            while server.process.poll() is None:
                with contextlib.suppress(OSError):
                    notes_state(server)
                    haproxy = haproxy_of(server)
                    os.kill(haproxy, signal.SIGKILL)
                    wait_until(lambda: not status_of(haproxy), "HAProxy to end")
            self.assertEqual((server.process.returncode, temporary_directories(server)), (1, []))
            self.assertIn("keeps exiting", server.log())
            server.kill()

    def test_the_server_ends_with_haproxys_reason(self):
        without_key = "no private key found" if haproxy_version() >= (2, 6) else "unable to load certificate chain"
        for certificate, reason in (OWN.certificate, without_key), (OWN.both + "x", "no such file"):
            server = Server("--gateway", "--port", "0", "--certificate", certificate)
            with server.directory:
                done = subprocess.run(server.command, env=server.environment, capture_output=True, text=True)
                self.assertEqual((done.returncode, temporary_directories(server)), (1, []))
                self.assertRegex(done.stderr.lower(), reason)
                self.assertNotIn("listens", done.stderr)

    def test_few_open_files_are_enough(self):
        with Server("--gateway", "--certificate", OWN.both, wrapper=["prlimit", "--nofile=128:128"]) as server:
            self.assertEqual(OWN.exchange(server, head("GET", "/metrics")).status, 200)

    @needs_namespaces
    def test_without_haproxy_the_old_routes_answer(self):
        hide = 'for p in /usr/sbin /sbin; do [ ! -e $p/haproxy ] || mount --bind /dev/null $p/haproxy; done; ' \
               'PATH= exec "$@"'
        with Server("--gateway", wrapper=["unshare", "-m", "sh", "-c", hide, "sh"]) as server:
            self.assertRegex(notes_state(server), "^missing: .*apt-get install haproxy")
            self.assertEqual(server.ask("GET", "/v1/memories").body, b'{"error":"not found"}')


class Names(contextlib.AbstractContextManager):
    """A server of DNS on 127.0.0.1 that gives `address` for each name, or knows none."""

    def __init__(self):
        self.address, self.is_ending = None, False
        self.socket = socket.socket(type=socket.SOCK_DGRAM)
        self.socket.bind(("127.0.0.1", 53))
        self.socket.settimeout(0.1)
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self):
        while not self.is_ending:
            with contextlib.suppress(socket.timeout):
                query, client = self.socket.recvfrom(512)
                question, address = query[12:query.index(0, 12) + 5], self.address
                has_record = bool(address) and question.endswith(b"\0\1\0\1")
                record = b"\xc0\x0c\0\1\0\1\0\0\0\1\0\4" + socket.inet_aton(address) if has_record else b""
                flags = 0x8180 if address else 0x8183
                counts = struct.pack(">5H", flags, 1, has_record, 0, 0)
                self.socket.sendto(query[:2] + counts + question + record, client)

    def __exit__(self, *_):
        self.is_ending = True
        self.thread.join()
        self.socket.close()


def through_tunnel(replica, request):
    with socket.socket(socket.AF_UNIX) as tunnel:
        tunnel.connect(f"/proc/{haproxy_of(replica)}/cwd/tunnel-0.sock")
        tunnel.sendall(request)
        return read_answer(tunnel)


class Tunnel(unittest.TestCase):
    @staticmethod
    def primary(*options, **more):
        return Server("--gateway", "--certificate", OWN.both, *options, tokens={"replica": ("replicate", "*")}, **more)

    @staticmethod
    def replica(address, name=None, authority=None, *options):
        return without_data(Server("--gateway", "--primary", address, "--primary-token", REPLICA_TOKEN, "--authority",
                                   (authority or OWN).certificate, "--upstream-name", name or OWN.name, *options))

    def test_only_the_right_certificate_is_trusted(self):
        with self.primary() as primary:
            address = f"localhost:{primary.port}"
            for name, authority in ("other", OWN), (OWN.name, SITE):
                with self.replica(address, name, authority) as replica:
                    answer = through_tunnel(replica, head("GET", "/healthz"))
                    self.assertEqual((answer.status, answer.headers["Memories-Unsent"]), (503, "1"))
            with self.replica(address) as replica:
                wait_until(lambda: notes_state(replica) == "ready", "the primary")
                self.assertEqual(replica.ask("PUT", "/v1/memories/a", NOTE).status, 201)
                self.assertEqual(primary.ask("GET", "/v1/memories/a").status, 200)

    def test_a_change_without_an_answer_is_not_sent_again(self):
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=SITE.certificate)
        context.verify_mode = ssl.CERT_REQUIRED
        context.load_cert_chain(OWN.both)
        with Service(context) as upstream, self.replica(upstream.address, None, None, "--client-certificate",
                                                        SITE.certificate, "--client-key", SITE.key) as replica:
            upstream.is_mute = True
            answer = through_tunnel(replica, head("POST", "/a", {"Content-Length": 0}))
            self.assertEqual((answer.status, answer.headers["Memories-Unsent"], upstream.changes), (502, None, 1))

    @needs_namespaces
    def test_a_name_may_come_late_and_move(self):
        with Names() as names, self.replica("primary:8000") as replica, tempfile.TemporaryDirectory() as data:
            self.assertRegex(notes_state(replica), "^waiting: ")
            for names.address in "127.0.0.2", "127.0.0.3":
                with contextlib.ExitStack() as stack:
                    stack.push(self.primary("--listen", names.address, data=data).start(8000))
                    wait_until(lambda: replica.ask("PUT", "/v1/memories/a", NOTE).status < 300, "a write")


class Echo(http.server.BaseHTTPRequestHandler):
    def answer(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.changes += self.command != "GET"
        if self.server.is_mute and self.path != "/well":
            return
        body = json.dumps({"by": self.server.address, **{name.lower(): self.headers.get_all(name)
                                                         for name in self.headers}}).encode()
        self.send_response(200 if self.server.is_well or self.path != "/well" else 500)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_PUT = answer

    def log_message(self, *_):
        pass


class Service(http.server.ThreadingHTTPServer):
    """Somebody else's: it answers with the headers that it has got."""
    is_well, is_mute, changes = True, False, 0

    def __init__(self, context=None):
        super().__init__(("127.0.0.1", 0), Echo)
        if context:
            self.socket = context.wrap_socket(self.socket, server_side=True)
        self.address = f"127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, args=(0.05,)).start()

    def handle_error(self, *_):
        """Health checks end their connections by a reset."""

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class OtherService(unittest.TestCase):
    def test_tokens_are_checked_and_replaced(self):
        with Service() as service, without_data(Server("--gateway-for", service.address, "--health-path", "/well",
                                                       tokens={"reader": ("read", "anna")})) as gateway:
            for path in "/a", "/well%00/../a", "/%77ell":
                self.assertEqual(gateway.ask("GET", path, token=None).status, 401, path)
            self.assertEqual(gateway.ask("PUT", "/well", token="reader").status, 403)
            forged = {"Memories-Right": "write", "Memories-Space": "*", "X-Forwarded-For": FAR, "Memories_Space": "*"}
            seen = gateway.ask("GET", "/a", token="reader", headers=forged).json
            self.assertEqual([seen.get(name) for name in ("memories-right", "memories-space", "x-forwarded-for",
                                                          "authorization")], [["read"], ["anna"], ["127.0.0.1"], None])
            self.assertNotIn("memories_space", seen)
            claims = {"X-Real-IP": "forged", "X-Forwarded-Ssl": "forged", "Connection": "Memories-Space, forged"}
            seen = gateway.ask("GET", "/a", token="reader", headers=claims).json
            self.assertNotIn("forged", str(seen))
            self.assertEqual(seen["x-forwarded-proto"], ["http"])
            self.assertNotIn("memories-right", gateway.ask("GET", "/well", token=None, headers=forged).json)

    def test_only_servers_that_are_well_get_requests_and_each_once(self):
        def answering():
            return {gateway.ask("GET", "/a").json.get("by") for _ in range(4)}

        with Service() as one, Service() as two, without_data(Server(
                "--tokens", "/dev/null", "--gateway-for", one.address, "--gateway-for", two.address, "--health-path",
                "/well", environment={"MEMORIES_SERVER_TOKEN": ""})) as gateway:
            wait_until(lambda: answering() == {one.address, two.address}, "both")
            self.assertEqual(gateway.ask("GET", "/a", token="theirs").json["authorization"], ["Bearer theirs"])
            one.is_mute = two.is_mute = True
            answer = gateway.ask("POST", "/a", b"once")
            self.assertEqual((refusal(answer), answer.headers["Memories-Unsent"]), ((502, "no_answer"), None))
            self.assertEqual(one.changes + two.changes, 1)
            one.is_mute = two.is_mute = one.is_well = False
            wait_until(lambda: answering() == {two.address}, "the second alone")
            two.is_well = False
            answer = wait_until(lambda: (a := gateway.ask("GET", "/a")).status != 200 and a, "none")
            self.assertEqual((refusal(answer), answer.headers["Memories-Unsent"]), ((503, "unavailable"), "1"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
