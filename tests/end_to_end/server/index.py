"""A large space answers alike whatever has become of its index's files.

With MEMORIES_FORMER_SERVER, the program of a release without them, that one works on the store in between.
"""
import contextlib
import json
import os
import pathlib
import random
import shutil
import sqlite3
import tarfile
import unittest

from harness import Server, program, wait_until

FORMAT = 3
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
        self.assertNotIn("rebuilding it", self.server.log())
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

    def read_seal(self) -> int:
        with contextlib.closing(sqlite3.connect(self.folder.parent / "notes.db")) as store:
            return int.from_bytes(store.execute("SELECT bytes FROM manifest").fetchone()[0][-8:-4], "little")

    def unpack_format(self, number: int) -> None:
        """The server of 3d0748b0 has stored `write(range(2100))` with vectors of whole numbers, and the notes "parts"
        and "secret"; for format 2, that of ea8823cb7 has stored 2,100 notes without vectors, and the note "hail".
        The manifest is sealed again, as by this machine's Snowball and utf8proc."""
        seal = (self.read_seal() - FORMAT + number) % 2 ** 32
        shutil.rmtree(self.folder.parent)
        with tarfile.open(pathlib.Path(__file__).parents[2] / f"data/index-format-{number}.tar.xz") as archive:
            archive.extractall(self.server.data)
        with contextlib.closing(sqlite3.connect(self.folder.parent / "notes.db")) as store, store:
            manifest, = store.execute("SELECT bytes FROM manifest").fetchone()
            store.execute("UPDATE manifest SET bytes = ?", [manifest[:-8] + seal.to_bytes(4, "little") + manifest[-4:]])

    def find(self, query: str) -> list[str]:
        return [hit["id"] for hit in self.server.ask("POST", "/v1/search", {"query": query}).json["memories"]]

    def test_an_earlier_format_answers_until_it_is_replaced(self) -> None:
        self.unpack_format(1)
        old_files = set(self.files())
        self.server.start()
        self.assertEqual(self.find("xylophon"), ["secret"])
        self.assertLess(self.server.ask("DELETE", "/v1/memories/secret").status, 300)
        self.assertLess(self.server.ask("PUT", "/v1/memories/new", {"text": "A zebra"}).status, 300)
        before = self.answers()

        def is_replaced() -> bool:
            self.assertEqual(self.answers(), before)
            self.assertEqual([self.find(word) for word in ("xylophon", "zebra", "kube")], [[], ["new"], ["parts"]])
            return not old_files & set(self.files())

        wait_until(is_replaced, "the files of format 1 to go")
        self.assertEqual([self.find("user"), self.find("Acme")], [["parts"], ["parts"]])
        self.assertNotIn("rebuilding it", self.server.log())
        self.server.stop()
        self.assertFalse([file for file in self.files() if b"xylophon" in file.read_bytes()])
        shutil.rmtree(self.folder)
        self.server.start()
        self.assertEqual(self.answers(), before)

    def test_an_earlier_format_is_replaced_without_a_request(self) -> None:
        self.unpack_format(1)
        old_files = set(self.files())
        self.server.start()
        wait_until(lambda: not old_files & set(self.files()), "the files of format 1 to go")
        self.assertEqual(self.find("user"), ["parts"])

    def test_format_2_finds_words_at_once_and_compounds_when_it_is_replaced(self) -> None:
        self.unpack_format(2)
        old_files = set(self.files())
        self.server.start()

        def is_replaced() -> bool:
            self.assertEqual([self.find(word) for word in ("Müller", "Mueller", "りんご", "能吃虾吗")], [["hail"]] * 4)
            return not old_files & set(self.files())

        wait_until(is_replaced, "the files of format 2 to go")
        self.assertEqual(self.find("Schäden"), ["hail"])
        self.assertNotIn("rebuilding it", self.server.log())


if __name__ == "__main__":
    unittest.main()
