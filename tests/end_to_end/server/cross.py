"""Servers on two kinds of processor give the same answers, read each other's stores, and follow each other."""
import json
import os
import random
import tempfile
import unittest
import unittest.mock

from harness import Server, wait_until

NATIVE, OTHER = os.environ["MEMORIES_NATIVE_SERVER"], os.environ["MEMORIES_SERVER_PROGRAM"]
WORDS = "hail maize pump repaired Café Straße ÉTÉ 冰雹 玉米 ポンプ дождь well field 🌧".split()
DIMENSIONS = 100  # no multiple of a vector register
chance = random.Random(1)


def vector():
    return [round(chance.gauss(0, 1), 4) for _ in range(DIMENSIONS)]


def words(most):
    return " ".join(chance.choices(WORDS, k=chance.randint(1, most)))


NOTES = [{"id": f"n{number}", "text": words(12), "vector": vector(), "model": "m"} for number in range(600)]
QUERIES = [query for _ in range(8) for query in (
    {"query": words(3)}, {"vector": vector(), "model": "m"}, {"query": words(3), "vector": vector(), "model": "m"})]


def server(program, *options, **keywords):
    with unittest.mock.patch.dict(os.environ, MEMORIES_SERVER_PROGRAM=program):
        return Server(*options, **keywords)


class TwoProcessors(unittest.TestCase):
    def fill(self, target):
        lines = "\n".join(map(json.dumps, NOTES)).encode()
        answer = target.ask("POST", "/v1/memories", lines, headers={"Content-Type": "application/x-ndjson"})
        self.assertLess(answer.status, 300, answer)

    def answers(self, source):
        """With their scores, to the last digit."""
        found = [source.ask("POST", "/v1/search", {**query, "limit": 20}).json["memories"] for query in QUERIES]
        self.assertEqual({len(hits) for hits in found}, {20})
        self.assertIn("score", found[0][0])
        return found

    def test_a_store_moves_to_the_other_processor(self):
        for writer, reader in (NATIVE, OTHER), (OTHER, NATIVE):
            with self.subTest(writer=writer), tempfile.TemporaryDirectory() as data:
                with server(writer, data=data) as first:
                    self.fill(first)
                    expected = self.answers(first)
                    first.kill()  # so that the other one has to read the write-ahead log too
                with server(reader, data=data) as second:
                    self.assertEqual(self.answers(second), expected)
                    self.assertEqual(second.ask("PUT", "/v1/memories/more", {"text": "more"}).status, 201)

    def test_a_replica_on_the_other_processor_answers_as_its_primary(self):
        token = self.enterContext(tempfile.NamedTemporaryFile("w"))
        print("replica", file=token, flush=True)
        primary = self.enterContext(server(NATIVE, tokens={"replica": ("replicate", "*")}))
        self.fill(primary)
        options = "--primary", f"127.0.0.1:{primary.port}", "--primary-token", token.name
        replica = self.enterContext(server(OTHER, *options))
        wait_until(lambda: replica.ask("GET", f"/v1/memories/{NOTES[-1]['id']}").status == 200, "the last note")
        self.assertEqual(self.answers(replica), self.answers(primary))


if __name__ == "__main__":
    unittest.main()
