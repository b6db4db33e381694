"""What only a large store has: approximate search, and a check after the start."""
import contextlib
import glob
import json
import math
import random
import sqlite3
import subprocess
import tempfile
import unittest

from following import TOKENS, await_ready, patiently
from harness import PATIENCE_S, Server, wait_until


def load(server, notes):
    answer = server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                        headers={"Content-Type": "application/x-ndjson"})
    assert answer.status == 200, answer


def await_index(server):
    server.ask("POST", "/v1/search", {})
    wait_until(lambda: b"\nmemories_index_pending_tasks 0\n" in server.ask("GET", "/metrics").body, "the index")


class Approximate(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        chance = random.Random(1)
        centres = [chance.choices(range(-50, 51), k=64) for _ in range(200)]
        vectors = [[x + y for x, y in zip(chance.choice(centres), chance.choices(range(-30, 31), k=64))]
                   for _ in range(12030)]
        cls.queries, cls.vectors = vectors[:30], vectors[30:]
        cls.server = cls.enterClassContext(Server())
        load(cls.server, ({"id": str(number), "text": f"word{number % 97}", "tags": {"odd": str(number % 2)},
                           "vector": vector} for number, vector in enumerate(cls.vectors)))
        await_index(cls.server)

    def search(self, space="default", **query):
        answer = self.server.ask("POST", f"/v1/search?space={space}", query)
        self.assertEqual(answer.status, 200, answer)
        return answer.json

    def test_it_finds_nearly_all_of_the_exact_hits(self):
        for more in {}, {"tags": {"odd": "1"}}, {"query": "word7 word8"}:
            found = 0
            for vector in self.queries:
                exact, rough = ({hit["id"] for hit in self.search(vector=vector, exact=is_exact, **more)["memories"]}
                                for is_exact in (True, False))
                self.assertEqual(len(rough), 10)
                found += len(exact & rough)
            self.assertGreaterEqual(found, 0.97 * 10 * len(self.queries), more)

    def test_its_scores_are_true_cosines(self):
        query = self.queries[0]
        answer = self.search(vector=query, exact=False)
        self.assertIs(answer["exact"], False)
        for hit in answer["memories"]:
            vector = self.vectors[int(hit["id"])]
            cosine = sum(x * y for x, y in zip(query, vector)) / math.hypot(*query) / math.hypot(*vector)
            self.assertAlmostEqual(hit["score"], cosine, delta=1e-6)

    def test_it_sees_each_write_at_once(self):
        vector = self.queries[1]
        old = self.search(vector=vector, exact=False)["memories"][0]["id"]
        self.server.ask("PUT", "/v1/memories/new", {"text": "", "vector": vector})
        self.addCleanup(self.server.ask, "DELETE", "/v1/memories/new")
        self.server.ask("DELETE", f"/v1/memories/{old}")
        found = [hit["id"] for hit in self.search(vector=vector, exact=False)["memories"]]
        self.assertEqual(found[0], "new")
        self.assertNotIn(old, found)

    def test_an_answer_that_is_exact_anyway_does_not_say_otherwise(self):
        self.server.ask("PUT", "/v1/memories/a?space=small", {"text": "", "vector": [1, 2]})
        self.assertNotIn("exact", self.search("small", vector=[2, 1], exact=False))
        self.assertNotIn("exact", self.search(query="word7", exact=False))

    def test_the_request_goes_before_the_default_of_the_server(self):
        def restart(command):
            self.server.stop()
            self.server.command = command
            await_index(self.server.start())

        def are_exact():
            return [self.search(vector=self.queries[2], exact=each).get("exact", True) for each in (None, True, False)]

        self.assertEqual(are_exact(), [True, True, False])
        self.addCleanup(restart, self.server.command)
        restart([*self.server.command, "--approximate-search"])
        self.assertEqual(are_exact(), [False, True, False])

    def test_mcp_takes_the_argument_and_tells(self):
        for asked, told in ("false", False), (True, None):
            call = {"name": "recall", "arguments": {"vector": self.queries[3], "exact": asked}}
            answer = self.server.ask("POST", "/mcp", dict(jsonrpc="2.0", id=1, method="tools/call", params=call))
            self.assertIs(json.loads(answer.json["result"]["content"][0]["text"]).get("exact"), told)


class Damaged(unittest.TestCase):
    def setUp(self):
        self.primary = self.enterContext(Server(tokens=TOKENS))
        load(self.primary, ({"id": str(number), "text": "." * 60000} for number in range(100)))

    def restart_damaged(self, server):
        """In a page that no request of the test reads."""
        server.stop()
        path = server.data + "/notes/notes.db"
        with contextlib.closing(sqlite3.connect(f"file:{path}?immutable=1", uri=True)) as store:
            offset, = store.execute("SELECT (rootpage - 1) * page_size FROM sqlite_schema, pragma_page_size"
                                    " WHERE name = 'period'").fetchone()
        with open(path, "r+b") as file:
            file.seek(offset)
            file.write(b"\xff")
        server.start()

    def test_a_primary_ends_and_does_not_start_again(self):
        self.restart_damaged(self.primary)
        self.assertEqual(self.primary.process.wait(PATIENCE_S), 1)
        self.primary.process = None
        self.assertRegex(self.primary.log(), "has failed its integrity check\n.*notes.db is damaged.*restore a backup")
        again = subprocess.run([*self.primary.command, "--port", "0"], capture_output=True, timeout=PATIENCE_S)
        self.assertIn(b"notes.db is damaged", again.stderr)
        self.assertNotIn(b"listens", again.stderr)

    def test_a_replica_loads_the_notes_again(self):
        token = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("replica", file=token, flush=True)
        replica = self.enterContext(
            Server("--primary", f"127.0.0.1:{self.primary.port}", "--primary-token", token.name, tokens=TOKENS))
        await_ready(replica)
        self.restart_damaged(replica)
        wait_until(lambda: replica.log().count(" listens on ") == 2, "the replica to begin again")
        self.assertEqual(len(glob.glob(replica.data + "/notes/aside-*/notes.db")), 1)
        self.assertEqual(len(patiently(replica, "POST", "/v1/search", {"limit": 200}).json["memories"]), 100)


if __name__ == "__main__":
    unittest.main()
