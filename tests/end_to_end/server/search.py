"""Any text is a query, and answers say truly what has found them."""
import json
import unittest

from harness import Server

NOTES = [
    {"id": "hail", "text": "Hail; a third of the maize is down", "vector": [1, 0, 0], "model": "m"},
    {"id": "pump", "text": "The pumps at the Café were repaired", "vector": [0, 1, 0], "model": "m"},
    {"id": "play", "text": "To be or not to be"},
    {"id": "chinese", "text": "昨天的冰雹打坏了玉米"},
    {"id": "japanese", "text": "東京の井戸でポンプを直した"},
]


class Search(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Server())
        answer = cls.server.ask("POST", "/v1/memories", {"memories": NOTES})
        assert answer.status < 300, answer

    def found(self, **query):
        answer = self.server.ask("POST", "/v1/search", query)
        self.assertEqual(answer.status, 200, answer)
        return [(hit["id"], *hit["found_by"]) for hit in answer.json["memories"]]

    def test_a_word_of_one_note_gives_that_note_alone(self):
        for query, expected in {
            "What about the HAIL?": "hail", '"maize AND (NEAR/2 text:* -^': "hail", "repairing a pump": "pump",
            "cafe": "pump", "or not": "play", "冰雹": "chinese", "雹": "chinese", "ポンプ": "japanese", "井戸": "japanese",
        }.items():
            self.assertEqual(self.found(query=query), [(expected, "text")], query)

    def test_a_text_without_a_known_word_finds_nothing(self):
        for query in '"', "?! *", " ", "the zebra", "'; DROP TABLE note; --":
            self.assertEqual(self.found(query=query), [], query)

    def test_the_last_word_of_a_long_text_counts(self):
        self.assertEqual(self.found(query="".join(f"w{n} " for n in range(140000)) + "maize"), [("hail", "text")])

    def test_both_find(self):
        self.assertEqual(self.found(query="maize", vector=[0, 1, 0], model="m"),
                         [("hail", "text", "vector"), ("pump", "vector")])
        self.assertEqual(self.found(query="zebra", vector=[1, 2, 0], model="m"),
                         [("pump", "vector"), ("hail", "vector")])

    def test_another_model_is_told_which_there_are(self):
        self.assertEqual(self.found(query="maize", vector=[1, 0], model="m"), [("hail", "text")])
        answer = self.server.ask("POST", "/v1/search", {"vector": [1, 0, 0], "model": "n"})
        self.assertEqual(answer.status, 400)
        self.assertIn('"m" with 3', answer.json["error"]["message"])

    def test_an_import_leaves_the_last_note_of_each_id(self):
        lines = (json.dumps({"id": str(number % 150), "text": f"round{number // 150}"}) for number in range(1350))
        answer = self.server.ask("POST", "/v1/memories?space=import", "\n".join(lines).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertEqual(answer.json["count"], 1350)
        query = {"query": " ".join(f"round{number}" for number in range(9)), "limit": 1000}
        hits = self.server.ask("POST", "/v1/search?space=import", query).json["memories"]
        self.assertEqual([(hit["id"], hit["text"]) for hit in hits], [(str(id), "round8") for id in range(149, -1, -1)])

    def test_a_restart_changes_no_answer(self):
        query = {"query": "pump hail 冰雹", "vector": [1, 1, 0], "model": "m"}
        before = self.server.ask("POST", "/v1/search", query).json
        self.server.kill()
        self.server.start()
        self.assertEqual(self.server.ask("POST", "/v1/search", query).json, before)
        self.assertEqual(len(before["memories"]), 3)


if __name__ == "__main__":
    unittest.main()
