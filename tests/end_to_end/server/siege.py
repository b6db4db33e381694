"""Under wrk, with slow, lying and oversized clients beside it, the server answers on in bounded memory."""
import contextlib
import itertools
import json
import re
import select
import signal
import socket
import subprocess
import unittest

from harness import TOKEN, Server, wait_until
from wire import LINES, MIB, chunked, connect, exchange, haproxy_of, head, peak_mib, read_answer, refusal

EMPTY_MIB_MAX = 9.5  # 10 MB
BESIEGED_MIB_MAX = 220  # the hoarders alone would take 120 without a bound, and the readers 350
HAPROXY_MIB_MAX = 80
SOURCES = itertools.cycle(f"127.0.0.{host}" for host in range(2, 10))


class Direct(unittest.TestCase):
    options = ()

    def open_many(self, count, request):
        connections = []
        for _ in range(count):
            connections.append(self.stack.enter_context(connect(self.server, next(SOURCES))))
            connections[-1].setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 16)
            connections[-1].sendall(request)
        return connections

    def start_wrk(self):
        wrk = subprocess.Popen(["wrk", "-t1", "-c4", "-d600s", "--timeout", "120s", "-H",
                                f"Authorization: Bearer {TOKEN}", f"{self.server.url}/v1/memories/small"],
                               stdout=subprocess.PIPE, text=True)
        self.addCleanup(wrk.__exit__, None, None, None)
        self.addCleanup(wrk.kill)
        wait_until(lambda: b'"GET",route="/v1/memories/*"' in self.server.ask("GET", "/metrics").body, "wrk")
        return wrk

    def hoard_bodies(self):
        """Bodies that lack their last byte. Those beyond the bound are refused, and the others are served."""
        body = b"{}".ljust(MIB)
        hoarders = self.open_many(120, head("POST", "/v1/search", {"Content-Length": MIB}, "hostile") + body[:-1])
        self.assertEqual(self.server.ask("PUT", "/v1/memories/beside", {"text": "beside"}).status, 201)
        for hoarder in hoarders:
            hoarder.sendall(b" ")
        self.assertEqual({read_answer(hoarder).status for hoarder in hoarders}, {200, 503})
        for hoarder in hoarders:
            hoarder.close()

    def hoard_answers(self):
        """Clients that ask for much and read nothing."""
        readers = []
        for _ in range(90):
            readers += self.open_many(1, head("GET", "/v1/memories?limit=1000", token="hostile"))
            wait_until(lambda: select.select(readers[-1:], [], [], 1)[0], "the beginning of an answer")
            if readers[-1].recv(12) == b"HTTP/1.1 503":
                break
        else:
            self.fail("no answer was refused")
        self.assertEqual(self.server.ask("GET", "/v1/memories/small").status, 200)
        for reader in readers:
            reader.close()

    def test_siege(self):
        with Server(*self.options, "--request-timeout", "600", tokens={"hostile": ("write", "*")}) as self.server, \
                contextlib.ExitStack() as self.stack:
            server = self.server
            self.assertLess(peak_mib(server.process.pid), EMPTY_MIB_MAX)
            notes = [{"id": "small", "text": "small"}, *({"id": f"{i}", "text": "-" * 60000} for i in range(70))]
            self.assertEqual(server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                                        headers=LINES).status, 200)
            wrk = self.start_wrk()
            self.open_many(16, b"GET /healthz HTTP/1.1\r\nX-Slow: ")
            self.open_many(16, head("POST", "/v1/memories", {**LINES, "Content-Length": 1 << 30}, "hostile") + b"{")
            for oversized in self.open_many(16, head("PUT", "/v1/memories/a", {"Content-Length": 1 << 40}, "hostile")):
                self.assertEqual(read_answer(oversized).status, 413)
                oversized.close()
            endless = head("POST", "/v1/search", {"Transfer-Encoding": "chunked"}) + chunked(bytes(64 * MIB))
            self.assertEqual(refusal(exchange(server, endless)), (413, "too_large"))
            self.hoard_bodies()
            self.hoard_answers()
            wrk.send_signal(signal.SIGINT)
            report = wrk.communicate()[0]
            self.assertGreater(int(re.search(r"(\d+) requests in", report).group(1)), 0)
            self.assertNotRegex(report, "Non-2xx|Socket errors")
            wait_until(lambda: server.ask("GET", "/v1/memories?limit=1000").status == 200, "the memory to be free")
            self.assertEqual(server.ask("POST", "/v1/search", b"{}".ljust(MIB)).status, 200)
            for pid, mib_max in (server.process.pid, BESIEGED_MIB_MAX), (haproxy_of(server), HAPROXY_MIB_MAX):
                if pid:
                    print(f"{type(self).__name__}: {peak_mib(pid):.0f} MiB at most, of {mib_max}")
                    self.assertLess(peak_mib(pid), mib_max)


class BehindGateway(Direct):
    options = ("--gateway", "--rate", "1000000000")


if __name__ == "__main__":
    unittest.main()
