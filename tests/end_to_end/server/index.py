"""A large space answers alike whatever has become of its index's files.

With MEMORIES_FORMER_SERVER, the program of a release without them, that one works on the store in between.
"""
import json
import os
import pathlib
import random
import shutil
import unittest

from harness import Server, program, wait_until

QUERIES = [{}, {"query": "w3 w40"}, {"vector": [1, 2, 3, 4]}, {"query": "w7", "vector": [4, 3, 2, 1]}]


class Index(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(Server())
        self.folder = pathlib.Path(self.server.data, "notes", "index")
        self.random = random.Random(1)
        self.write(range(2500))
        self.answers()
        self.server.stop()
        self.assertTrue(self.files())

    def write(self, ids):
        notes = ({"id": str(n), "text": " ".join(f"w{self.random.randrange(99)}" for _ in range(5)),
                  "vector": [self.random.gauss(0, 1) for _ in range(4)]} for n in ids)
        answer = self.server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertLess(answer.status, 300, answer)

    def answers(self):
        return [[(hit["id"], hit.get("score")) for hit in self.server.ask("POST", "/v1/search", query).json["memories"]]
                for query in QUERIES]

    def files(self):
        return sorted(self.folder.iterdir())

    def test_changes_that_it_has_not_saved(self):
        self.server.command[0] = os.environ.get("MEMORIES_FORMER_SERVER", program())
        self.server.start()
        for best in {hits[0][0] for hits in self.answers()}:
            self.assertLess(self.server.ask("DELETE", f"/v1/memories/{best}").status, 300)
        self.write(range(2450, 2550))
        self.server.kill()
        self.server.command[0] = program()
        self.server.start()
        recovered = self.answers()
        self.assertNotIn("built again", self.server.log())
        self.server.stop()
        shutil.rmtree(self.folder)
        self.server.start()
        self.assertEqual(self.answers(), recovered)

    def test_files_that_are_cut_under_a_running_server(self):
        self.server.start()
        before = self.answers()
        wait_until(lambda: b"\nmemories_index_pending_tasks 0" in self.server.ask("GET", "/metrics").body,
                   "the index to settle")
        for file in self.files():
            os.truncate(file, 0)
        self.assertEqual(self.answers(), before)
        self.assertIn("damaged", self.server.log())


if __name__ == "__main__":
    unittest.main()
