"""Any text is a query, and answers say truly what has found them."""
import json
import itertools
import random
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
        self.assertEqual(answer.json["count"], 150)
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


class Ranking(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = cls.enterClassContext(Server())
        cls.spaces = itertools.count()

    def order(self, query, *notes, **members):
        """The hits, by their places among these notes. Of equal ones, the last would come first."""
        space = f"?space=s{next(self.spaces)}"
        notes = [{"id": str(place), **members, **(note if isinstance(note, dict) else {"text": note})}
                 for place, note in enumerate(notes)]
        for at in range(0, len(notes), 100):
            answer = self.server.ask("POST", "/v1/memories" + space, {"memories": notes[at:at + 100]})
            self.assertLess(answer.status, 300, answer)
        answer = self.server.ask("POST", "/v1/search" + space, {"query": query})
        self.scores = {int(hit["id"]): hit["score"] for hit in answer.json["memories"]}
        return list(self.scores)

    def test_a_word_as_it_was_typed_comes_first(self):
        for query, *notes in [
            ("Who writes c++?", "Ann writes C++ at work", "Bob writes C#", "Cy writes C"),
            ("Who works in IT?", "Ann works in IT now", "It works in sales", "Eve works in it"),
            ("who works in it", "Ann works in IT", "Eve works in HR"),
            ("IT", "it rains"),
            ("US", "Ann moved to the U.S. last year", "Bob uses vim", "Call us"),
            ("Where is Will?", "Will is at home with a cold", "It is what Ann will do"),
            ("Go", "The service is written in Go", "Let's go", "We went"),
            ("vitamin A", "Ann takes vitamin A daily", "A vitamin a day", "vitamin D"),
            ("vitamin D", "Ann takes vitamin D daily", "I'd take vitamin C"),
            ("flight to Oslo", "flight to Oslo", "flight from Oslo"),
            ("organ", "the organ", "the organization"),
            ("schön", "schön", "schon"),
            ("Who knows Swift?", "Ann codes in Swift this year", "a swift reply"),
            ("Apple", "Ann works at Apple this year", "an apple"),
            ("R&D", "Ann leads R&D in Graz now", "R and D"),
            ("AB-", "Ann has AB-", "Bob has AB+", "Cy has AB"),
            ("Notepad++", "Ann uses Notepad++", "Bob uses Notepad"),
        ]:
            self.assertEqual(self.order(query, *notes)[:1], [0], query)

    def test_other_ways_to_write_a_word(self):
        for one, other in [("Müller", "Mueller"), ("Århus", "Aarhus"), ("Wi-Fi", "wifi"), ("e-mails", "email"),
                           ("Node.js", "nodejs"), ("COVID-19", "covid19"), ("Ph.D.", "PhD")]:
            self.assertEqual(self.order(one, other, "zebra"), [0], one)
            self.assertEqual(self.order(other, one, "zebra"), [0], other)

    def test_endings_of_other_languages(self):
        for one, other in [("Häuser", "Haus"), ("Die Kinder sind im Garten", "Kind"), ("Живу в Москве", "Москва"),
                           ("Les chevaux sont dans le pré", "cheval"), ("canciones", "canción"), ("gatti", "gatto"),
                           ("boeken", "boek"), ("kitaplarımız", "kitap"), ("δρόμοι", "δρόμος"), ("bought", "buy"),
                           ("bilarna är på gatan", "Var är bilen?"), ("الكتاب", "كتاب")]:
            self.assertEqual(self.order(one, other, "zebra"), [0], one)
            self.assertEqual(self.order(other, one, "zebra"), [0], other)
        self.assertEqual(self.order('car "plan"', "Bob cares", "The plane is late"), [])

    def test_own_words_beat_borrowed_ones(self):
        facts = ["Alice is allergic to peanuts" + " and carries an injector in her bag" * 2, "The car is blue",
                 "Rent is due", "The wifi is slow", "Alice plays chess", "Bob is allergic to cats"]
        for members in {}, {"time": "2024-05-03"}, {"time": "2024-05-03T10:00:00Z"}:
            self.assertEqual(self.order("What is Alice allergic to?", *facts, **members)[0], 0, members)
        facts[4] = "And Alice?"
        self.assertEqual(self.order("What is Alice allergic to?", *facts)[0], 0)

    def test_an_answer_borrows_from_its_question(self):
        order = self.order("spare key", "Who has the spare?", "Ann has that key in her car", "x", "y", "A key")
        self.assertEqual(order[0], 1)

    def test_the_shares_of_context(self):
        for between, before, behind in (0, 0.4, 0.5), (1, 0.3, 0.45), (7, 0.2, 0.2), (8, 0, 0):
            notes = ["spare", *"x" * between, "key", *"x" * 9, "alone"]
            self.order("spare key alone", *notes, *(f"topic{n // 5}" for n in range(200)))
            alone = self.scores[len(notes) - 1]
            self.assertAlmostEqual(self.scores[0] / alone, 1 + before, 4)
            self.assertAlmostEqual(self.scores[between + 1] / alone, 1 + behind, 4)

    def test_context_counts_where_neighbours_share_words(self):
        talk = [f"topic{n // 5} and subject{n // 5}" for n in range(300)]
        notes = ["The spare", "Ann has the key" + " x" * 30, *"klmnopqruv", "The key"]
        for others, wanted in (talk, [1, 12]), (random.Random(1).sample(talk, len(talk)), [12, 1]):
            for members in {}, {"time": "2024-05-03T10:00:00Z"}:
                self.assertEqual([n for n in self.order("spare key", *notes, *others, **members) if n], wanted)

    def test_a_date_that_is_named(self):
        notes = [{"text": "Lunch", "time": time} for time in
                 ("2024-05-03T19:30:00-07:00", "2024-05-04", "2023-12-20/2024-01-10", "2022-08-01")]
        self.assertEqual(self.order("lunch on 3 May 2024", *notes), [0, 1, 2, 3])
        self.assertEqual(self.order("What happened on May 3rd?", *notes), [0])
        self.assertEqual(self.order("What happened in December?", *notes), [2])
        self.assertEqual(self.order("lunch in 2023", *notes)[0], 2)
        self.assertEqual(self.order("port 2022", *notes), [])

    def test_own_words_beat_a_tag(self):
        told_by_alice = [{"text": text, "tags": {"user": "Alice"}}
                         for text in ("Alice plays chess", "Bob is allergic to cats")]
        order = self.order("What is Alice allergic to?", "Alice is allergic to nuts", "Rent is due", *told_by_alice)
        self.assertEqual(order[0], 0)

    def test_a_tag_that_is_named(self):
        notes = [{"text": "Likes tea", "tags": {"who": who, "app": "diary"}} for who in (["Cy", "Zoë Lee"], "Bob")]
        self.assertEqual(self.order("What does zoe like?", *notes), [0, 1])
        self.assertEqual(self.order("Lee", *notes), [0])
        self.assertEqual(self.order("diary", *notes), [1, 0])


if __name__ == "__main__":
    unittest.main()
