"""Recall@10 on LoCoMo: the share of a question's evidence among the first ten hits, averaged over the questions."""
import base64
import glob
import json
import os
import random
import statistics
import struct
import unittest

from harness import Server

DIMENSIONS = 256
FLOOR, SHUFFLED_FLOOR = 0.77, 0.64  # some way below the figures of docs/performance.md


def read(stem):
    """The objects of STEM.jsonl, each with its vector from STEM.f16."""
    with open(stem + ".jsonl") as lines, open(stem + ".f16", "rb") as halves:
        vectors = struct.iter_unpack(f"<{DIMENSIONS}e", halves.read())
        return [{**json.loads(line), "model": "wordllama",
                 "vector": base64.b64encode(struct.pack(f"<{DIMENSIONS}f", *vector)).decode()}
                for line, vector in zip(lines, vectors)]


class Recall(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        pattern = os.path.join(os.environ["MEMORIES_SHARED_DIR"], "specs/server/locomo/*.notes.jsonl")
        stems = sorted(path.removesuffix(".notes.jsonl") for path in glob.glob(pattern))
        cls.notes = {os.path.basename(stem): read(stem + ".notes") for stem in stems}
        cls.questions = {os.path.basename(stem): read(stem + ".questions") for stem in stems}

    def setUp(self):
        self.server = self.enterContext(Server())

    def write(self, space, notes, at_once=100):
        for at in range(0, len(notes), at_once):
            answer = self.server.ask("POST", f"/v1/memories?space={space}", {"memories": notes[at:at + at_once]})
            self.assertLess(answer.status, 300, answer)

    def search(self, space, question, members, **conditions):
        answer = self.server.ask("POST", f"/v1/search?space={space}",
                                 {**{member: question[member] for member in members}, "limit": 10, **conditions})
        self.assertEqual(answer.status, 200, answer)
        return [(hit["id"], hit["score"]) for hit in answer.json["memories"]]

    def recall(self, members):
        shares = []
        for name, questions in self.questions.items():
            for question in questions:
                evidence = set(question["evidence"])
                shares.append(len(evidence & dict(self.search(name, question, members)).keys()) / len(evidence))
            print(f"{name} {statistics.mean(shares[-len(questions):]):.3f}", end="  ")
        print(f"all {statistics.mean(shares):.3f} by", ", ".join(members))
        return statistics.mean(shares)

    def test_text_finds_the_evidence_and_a_model_finds_more(self):
        for name, notes in self.notes.items():
            self.write(name, notes)
        by_text = self.recall(["query"])
        self.assertGreater(by_text, FLOOR)
        self.assertGreater(self.recall(["query", "vector", "model"]), by_text)

    def test_notes_in_no_order_are_not_misled_by_their_neighbours(self):
        for name, notes in self.notes.items():
            self.write(name, [{member: note[member] for member in ("id", "text", "tags")}
                              for note in random.Random(1).sample(notes, len(notes))])
        self.assertGreater(self.recall(["query"]), SHUFFLED_FLOOR)

    def test_a_tag_among_other_notes_gives_what_a_space_of_its_own_gives(self):
        name, other = list(self.notes)[:2]
        self.write("alone", self.notes[name][:150])
        self.write("mixed", [note for pair in zip(self.notes[name][:150], self.notes[other]) for note in pair], 7)
        for question in self.questions[name][:20]:
            for members in ["query"], ["query", "vector", "model"]:
                self.assertEqual(self.search("mixed", question, members, tags={"conversation": name}),
                                 self.search("alone", question, members))


if __name__ == "__main__":
    unittest.main()
