"""What a server does for a load balancer: its port for proxies, /readyz, --hold, and its stop."""
import concurrent.futures
import contextlib
import http.client
import os
import select
import signal
import socket
import subprocess
import threading
import unittest

from etcd_cluster import PREFIX, Cluster, reserve_port
from following import TOKENS, Case, await_ready, await_waiting, texts
from harness import PATIENCE_S, TOKEN, Answer, Server, program, wait_until

USUAL_WAIT_S = 5  # of a request, without --hold
AUTHORIZED = {"Authorization": f"Bearer {TOKEN}", "Content-Type": "application/json"}


def ask(connection, method, path, body=None):
    connection.request(method, path, body, AUTHORIZED)
    return Answer(connection.getresponse())


def is_refused(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) != 0


class ForProxies(Case):
    def setUp(self):
        self.port = self.enter(reserve_port()).getsockname()[1]

    def server(self):
        return self.enter(Server("--gateway", "--proxy-port", str(self.port)))

    def connect(self, client="127.0.0.1"):
        """The client's address is only named."""
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE_S)
        self.addCleanup(connection.close)
        connection.connect()
        connection.auto_open = False
        if client:
            connection.send(f"PROXY TCP4 {client} 127.0.0.1 50000 443\r\n".encode())
        return connection

    def test_the_client_is_the_one_that_the_proxy_names(self):
        self.server()
        self.expect(ask(self.connect(), "GET", "/v1/memories"), 200)
        self.expect(ask(self.connect("192.0.2.7"), "GET", "/v1/memories"), 403, "plain HTTP")
        self.expect(ask(self.connect("192.0.2.7"), "GET", "/readyz"), 200)
        self.assertRaises(ConnectionError, ask, self.connect(None), "GET", "/readyz")

    def test_an_answer_ends_a_connection_of_some_age(self):
        self.server()
        connection = self.connect()
        wait_until(lambda: ask(connection, "GET", "/readyz").headers["Connection"] == "close", "the last answer")

    def test_a_stop_lets_clients_finish(self):
        server = self.server()
        body = b'{"text": "%s"}' % (b"x" * 30000)
        writer = self.connect()
        writer.putrequest("PUT", "/v1/memories/a")
        for name, value in {**AUTHORIZED, "Content-Length": len(body)}.items():
            writer.putheader(name, value)
        writer.endheaders(body[:-1])
        server.process.send_signal(signal.SIGTERM)
        wait_until(lambda: is_refused(self.port) and is_refused(server.port), "both ports to be closed")
        server.process.send_signal(signal.SIGTERM)  # as Docker may
        writer.send(body[-1:])
        answer = Answer(writer.getresponse())
        self.expect(answer, 201)
        self.assertEqual(answer.headers["Connection"], "close")
        self.assertEqual(server.process.wait(PATIENCE_S), 0)
        self.assertNotIn("ALERT", server.log())
        self.expect(server.start().ask("GET", "/v1/memories/a"), 200)

    def test_wrong_options(self):
        for options, message in ((["--proxy-port", "1"], "needs --gateway"),
                                 (["--gateway", "--proxy-port", "8000"], "have to differ"),
                                 (["--hold", "0"], "expected 1 to 3600")):
            ended = subprocess.run([program(), *options], capture_output=True, text=True)
            self.assertEqual(ended.returncode, 2)
            self.assertIn(message, ended.stderr)


class Wire:
    """Stands before a member of etcd, and can lose a transaction or its answer."""

    def __init__(self, member):
        self.member, self.listener = member, socket.create_server(("127.0.0.1", 0))
        self.address = "127.0.0.1:%d" % self.listener.getsockname()[1]
        self.losses = []  # ("request" or "answer", what happens then)
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self.carry, args=self.listener.accept()[:1], daemon=True).start()

    def carry(self, client):
        lost, afterwards = None, None
        with client, contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.member.port)) as etcd:
            while data := (source := select.select([client, etcd], [], [])[0][0]).recv(1 << 16):
                if data.startswith(b"POST /v3/kv/txn") and self.losses:
                    lost, afterwards = self.losses.pop()
                if lost == ("request" if source is client else "answer"):
                    return afterwards()
                (etcd if source is client else client).sendall(data)


class LateWire(Wire):
    """Stands before a primary. While it is not open, pages of changes are kept back, and then lost."""

    def __init__(self, primary):
        self.is_open = threading.Event()
        self.is_open.set()
        super().__init__(primary)

    def carry(self, client):
        with client, contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.member.port)) as primary:
            while data := (source := select.select([client, primary], [], [])[0][0]).recv(1 << 16):
                if source is client and data.startswith((b"GET ", b"POST ")):
                    is_page = data.startswith(b"GET ")
                if source is primary and is_page and not self.is_open.is_set():
                    return self.is_open.wait()
                (primary if source is client else client).sendall(data)


class Holding(Case):
    def readiness(self, server):
        return server.ask("GET", "/readyz", token=None).status

    def test_a_write_waits_for_the_primary(self):
        port = self.enter(reserve_port()).getsockname()[1]
        primary = Server(tokens=TOKENS)
        self.addCleanup(primary.__exit__)
        token = os.path.join(primary.directory.name, "token")
        with open(token, "w") as file:
            print("replica", file=file)
        options = ("--primary", f"127.0.0.1:{port}", "--primary-token", token)
        replica, hasty = self.enter(Server(*options, "--hold", "600")), self.enter(Server(*options, "--hold", "1"))
        self.assertEqual(self.readiness(replica), 503)
        primary.start(port)
        await_ready(replica)
        primary.stop()
        await_waiting(replica)
        left_s = self.age_s(replica)
        self.assertEqual(self.readiness(replica), 200)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            held = pool.submit(replica.ask, "PUT", "/v1/memories/a", {"text": "held"})
            self.expect(hasty.ask("PUT", "/v1/memories/b", {"text": "refused"}), 503)
            self.assertEqual(texts(replica), {})
            wait_until(lambda: self.age_s(replica) > left_s + USUAL_WAIT_S + 1 or held.done(), "a long absence")
            primary.start(port)
            self.expect(held.result(), 201)
        self.assertEqual(texts(replica), {"a": "held"})

    def test_the_last_write_before_a_restart_comes_back_in_another_history(self):
        port = self.enter(reserve_port()).getsockname()[1]
        primary = Server(tokens=TOKENS).start(port)
        self.addCleanup(primary.__exit__)
        wire, token = LateWire(primary), os.path.join(primary.directory.name, "token")
        self.enter(wire.listener)
        with open(token, "w") as file:
            print("replica", file=file)
        replica = self.enter(Server("--primary", wire.address, "--primary-token", token, "--hold", "60"))
        await_ready(replica)
        wire.is_open.clear()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            last = pool.submit(replica.ask, "PUT", "/v1/memories/a", {"text": "last"})
            wait_until(lambda: texts(primary), "the write to arrive")
            primary.stop()
            self.expect(primary.start(port).ask("PUT", "/v1/memories/b", {"text": "first"}), 201)
            wire.is_open.set()
            self.expect(last.result(), 201)
        self.assertEqual(texts(replica), {"a": "last", "b": "first"})

    def age_s(self, server):
        return server.ask("GET", "/v1/info").json["uptime_s"]

    def test_a_transaction_without_an_answer_is_made_once(self):
        member = self.enter(Cluster(1)).members[0]
        wire = Wire(member)
        self.enter(wire.listener)
        server = self.enter(Server("--etcd", wire.address, "--hold", "600"))
        await_ready(server)

        def do_nothing():
            pass

        def take_its_key():
            for key in member.keys():
                if key.startswith(PREFIX + "receipts/"):
                    member.put(key, "of another server")

        def check(lost, afterwards, method, status, **headers):
            # A read waits for the previous write. A server that lacks that write first sends a transaction that fails.
            texts(server)
            wire.losses.append((lost, afterwards))
            before = member.revision()
            answer = server.ask(method, "/v1/memories/a", {"text": "x"} if method == "PUT" else None, headers=headers)
            self.expect(answer, status)
            self.assertEqual(wire.losses, [])
            if afterwards is do_nothing:
                self.assertEqual(member.revision(), before + 1)
            return answer.json

        check("answer", do_nothing, "PUT", 201)
        revision = check("answer", do_nothing, "PUT", 200)["revision"]
        revision = check("request", do_nothing, "PUT", 200, **{"If-Match": f'"{revision}"'})["revision"]
        before = member.revision()
        self.assertEqual(check("answer", take_its_key, "PUT", 200, **{"If-Match": f'"{revision}"'})["revision"],
                         before + 1)
        check("answer", do_nothing, "DELETE", 200)
        self.assertEqual(texts(server), {})
        member.kill()
        wait_until(lambda: self.readiness(server) == 503, "the server to miss etcd")


if __name__ == "__main__":
    unittest.main()
