"""Full-text search finds what people type: identifiers, phrases, prefixes and typos; the exact and the newer first."""
import itertools
import json
import os
import random
import unittest
from typing import Any

from harness import Server

SEEDS = range(40 if os.environ.get("MEMORIES_TEST_EXHAUSTIVE") else 3)
PADDING = " and then some more was said" * 20
WORDS = ("the it IT of to be Ann Bob tea green kube Kubernetes kuberntes postgres PostgreSQL getUserById user 1.2.3 "
         "3.2.1 1,250 1250 Häuser Haus 東京都 Wi-Fi 2024 garden gardener warden").split()

Note = str | dict[str, Any]


class Case(unittest.TestCase):
    server: Server
    spaces = itertools.count()

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(Server())

    def store(self, *notes: Note) -> None:
        """In a new space. Their ids are their places."""
        self.space = f"?space=s{next(self.spaces)}"
        lines = (json.dumps({"id": str(place), **({"text": note} if isinstance(note, str) else note)})
                 for place, note in enumerate(notes))
        answer = self.server.ask("POST", "/v1/memories" + self.space, "\n".join(lines).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertLess(answer.status, 300, answer)

    def hits(self, query: str, **members: Any) -> list[dict[str, Any]]:
        answer = self.server.ask("POST", "/v1/search" + self.space, {"query": query, "limit": 1000, **members})
        self.assertEqual(answer.status, 200, answer)
        return list(answer.json["memories"])

    def find(self, query: str, **members: Any) -> list[int]:
        return [int(hit["id"]) for hit in self.hits(query, **members)]

    def order(self, query: str, *notes: Note, **members: Any) -> list[int]:
        self.store(*notes)
        return self.find(query, **members)


class Examples(Case):
    def test_an_identifier_comes_before_its_parts(self) -> None:
        for wanted, *others in [
            ("1.2.3", "3.2.1", "1.3.2", "1.2.3.4", "1-2-3", "v1.2.3"), ("10.0.1.20", "10.1.0.20", "10.0.1.200"),
            ("ann.lee@example.org", "lee.ann@example.org", "jo.ann.lee@example.org"), ("OPS-123", "123 OPS"),
            ("/var/log/app", "/app/log/var"), ("https://a.org/x/y?p=1", "https://a.org/y/x?p=1"),
            ("max_pool_size", "pool_size_max", "maxPoolSize"), ("2024-05-03", "2024-03-05"), ("12:30", "30:12"),
            ("550e8400-e29b-41d4-a716-446655440000", "550e8400-41d4-e29b-a716-446655440000"),
            ("fe80::1:2", "fe80::2:1"), ("C:\\data\\old", "C:\\old\\data"), ("blue-green", "green-blue"),
            ("C++17", "C++ 17"), ("fe80::1:2", "fe80:1::2"), (".NET", "NET"), ("--force", "-force", "force"),
        ]:
            self.store(*(f"The login fails with {name}." for name in (wanted, *others)))
            for query in wanted, f"Why does {wanted} fail?":
                self.assertEqual(self.find(query)[0], 0, query)
                self.assertEqual(len(self.find(query)), 1 + len(others), query)
        for query, *notes in [
            ("10.0.1.20", "http://10.0.1.20:80/", "10.1.0.20"), ("1.2.3", "v1.2.3", "3.2.1"), ("1250", "1250", "1,250"),
            ("5€", "5€", "5"), (".env", "app/.env", "env"), ('".env"', "(.env)", "env"),
            ("v1.2.3", "1.2.3", "3.2.1"), ("#4711", "#4711", "4711"), ("getUserById", "getUserById", "get user by id"),
        ]:
            self.assertEqual(self.order(query, notes[0] + PADDING, notes[1]), [0, 1], query)
        self.assertEqual(self.order("ls -a", "ls -a", "ls a", "a zebra"), [0, 1])

    def test_joined_and_parted_forms_find_each_other(self) -> None:
        for one, other in [
            ("De Longhi", "DeLonghi"), ("1250", "1,250.50"), ("1250000", "1.250.000"), ("INC0042", "INC-0042"),
            ("+436601234567", "+43 660 1234567"), ("5551234567", "+1 (555) 123-4567"), ("20240503", "2024-05-03"),
            ("AT611904300234573201", "AT61 1904 3002 3457 3201"), ("get_user_by_id", "getUserById"),
            ("250mg", "250 mg"),
        ]:
            self.assertEqual(self.order(one, other, "zebra"), [0], one)
            self.assertEqual(self.order(other, one, "zebra"), [0], other)
        self.assertEqual(self.order("user", "a user", "getUserById", "zebra"), [0, 1])
        self.assertEqual(self.order("de longhi", "my DeLonghi", "zebra"), [0])
        self.assertEqual(self.order("INC0042", "INC0043"), [])

    def test_words_of_tags(self) -> None:
        self.store(*({"text": text, "tags": {"user_id": user}}
                     for user, text in (("ann", "Likes tea"), ("ann", "Is allergic"), ("bob", "Plays chess"))))
        self.assertEqual(self.find("What do you know about Ann?", tags={"user_id": "ann"}), [1, 0])
        self.assertEqual(self.find("What does Ann like?", tags={"user_id": "ann"}), [0, 1])
        self.store(*({"text": "Agreed", "tags": {"title": title}}
                     for title in ("Planning meeting with the Acme buyers of 1.2.3", "3.2.1")))
        for query in "Acme", "meetnig", "buye", '"with the acme"', "1.2.3":
            self.assertEqual(self.find(query)[:1], [0], query)

    def test_a_phrase_comes_first_or_is_required(self) -> None:
        self.store(*({"text": text, "vector": [1, place]} for place, text in enumerate(
            ("Likes GREEN téa" + PADDING, "Green, tea", "Tea is green, says Ann", "evergreen tea", "zebra"))))
        for members in {}, {"vector": [0, 1]}:
            for query in '"green tea"', "Ann “green tea”":
                self.assertEqual(self.find(query, **members)[:4], [0, 1, 2, 3], query)
                self.assertEqual(self.find(query, require_phrases=True, **members), [0, 1], query)
            self.assertEqual(self.find('"green tea" "likes"', require_phrases=True, **members), [0])
            self.assertEqual(self.find('"tea green"', require_phrases=True, **members), [])
        self.assertEqual(self.find("green tea", require_phrases=True), [0, 1])
        self.assertEqual(self.hits('"green tea"')[0]["score"], 1)
        self.assertEqual(self.order('"to be" Hamlet', "To be or not", "Hamlet", "be kind to it"), [0, 1])
        self.assertEqual(self.order('"東京都"', "私は東京都に住む", "京都と東京", require_phrases=True), [0])
        self.assertEqual(self.order('"notable"', "notable", "not able and notables", require_phrases=True), [0])

    def test_a_required_phrase_admits_folded_words_and_no_weaker_match(self) -> None:
        for query, admitted, refused in [
            ("AB+", ["ab+", "(AB+),", "血型AB+型"], ["AB-", "AB", "AB-Test"]), ("group 0-", ["group 0-"], ["group 0+"]),
            ("AB", ["AB", "AB+"], ["ABC"]), ("Notepad++", ["Notepad++"], ["Notepad"]), ("A-", ["A-"], ["A+", "A"]),
            ("-5", ["at -5"], ["+5", "5", "3-5"]), ("+43", ["+43", "43"], ["-43"]), ("50%", ["50 %"], ["50", "50€"]),
            ("$1,250", ["$1,250", "1,250 $"], ["€1,250"]), ("Mueller", ["Müller", "MUELLER"], ["Muller", "Müllers"]),
            ("Müller", ["Mueller", "Muller"], ["Muellers"]), ("Muller", ["Müller"], ["Mueller"]),
            ("Joerg aus Zurich", ["Jörg aus Zürich"], ["Jorg aus Zürich"]), ("saeen", ["säen"], ["saen"]),
            ("saen", ["säen"], []), ("Århus", ["Aarhus"], []), ("Malmoe", ["Malmö"], ["Malmo"]),
            ("Schäden", ["Schaeden"], ["Hagelschäden"]), ("Daniel", ["DANIEL"], ["Daniela"]),
            ("りんごを", ["リンゴを食べる", "りんごを"], ["りんごが"]), ("猫", ["我的猫叫小白"], ["狗"]),
        ]:
            texts = admitted + refused
            for notes in texts, [{"text": "x", "tags": {"title": f"x {text}"}} for text in texts]:
                self.assertCountEqual(self.order(f'"{query}"', *notes, require_phrases=True), range(len(admitted)),
                                      (query, notes))

    def test_closer_matches_come_first(self) -> None:
        for query, *notes in [
            ("Müller", "Müller", "Mueller", "Müllers", "Obermüller"), ("cafe", "cafe", "café", "cafes", "cafeteria"),
            ("Mueller", "Mueller", "Müller", "Muellers"), ("résumé", "résumé", "resume", "résumés"),
            ("Schäden", "Schäden", "Schaeden", "Hagelschäden"), ("りんご", "りんご", "リンゴ"), ("リンゴ", "リンゴ", "りんご"),
            ("北京", "北京" + "很大" * 200, "北方的京剧北方的京剧"), ("Jon", "Jon", "Jonathan"),
            ("Krankenhäuser", "Krankenhäuser?", "Krankenhaus", "Häuser für Kranke"),
        ]:
            self.assertEqual(self.order(query, *notes, "zebra"), list(range(len(notes))), query)
        self.store("the invoice", "Invoice of the shop")
        self.assertGreater(self.hits("Invoices")[1]["score"], 0.7)

    def test_a_weak_match_lifts_no_note_above_one_with_all_words(self) -> None:
        for word, weak in [("Daniel", "Daniela"), ("Julie", "July"), ("AB+", "AB-"), ("Müller", "Müllers"),
                           ("Schäden", "Hagelschäden"), ("Hagelschäden", "Schäden Hagel"), ("北京", "北 京")]:
            for others in 1, 300:  # so many are looked up in another way
                self.store(f"The invoice of {word}" + PADDING, *[f"{weak} invoice"] * others, *["zebra"] * others)
                for query in f"{word} invoice", f"Where is the invoice of {word}?":
                    hits = self.find(query)
                    self.assertEqual((hits[0], len(hits)), (0, 1 + others), query)

    def test_parts_of_compounds(self) -> None:
        for query, text in [
            ("Schäden", "Hagelschäden"), ("Schaden", "Die Hagelschäden sind gemeldet"), ("Tür", "Die Haustür klemmt"),
            ("Wann muss ich zum Arzt?", "Der Zahnarzttermin ist am Montag"), ("Häuser", "Krankenhaus"),
            ("versicherungen", "Haftpflichtversicherung"), ("verzekering", "de ziektekostenverzekering is duur"),
            ("försäkring", "hemförsäkringen"), ("Hagelschäden", "Schäden durch Hagel"), ("Tür", "Türschloss"),
            ("Erdnüsse", "Erdnussallergie"), ("Häuser", "Die Haustür klemmt"), ("Allergien", "Der Allergietest"),
        ]:
            self.assertEqual(self.order(query, text, "zebra"), [0], query)
            self.assertEqual(self.find(query, fuzzy=False) + self.find(f'"{query}"'), [], query)
        self.assertEqual(self.order("Schäden", {"text": "x", "tags": {"title": "Hagelschäden"}}, "zebra"), [0])
        self.assertEqual(self.order("ration", "The operation is over"), [])
        self.assertEqual(self.order("Kinder", "Kindle reader"), [])  # so short a root begins too many words

    def test_a_question_finds_a_noun_of_one_character(self) -> None:
        for notes, questions in [
            (["我对虾过敏", "我的猫叫小白", "我每天喝茶", "我住在北京", "明天下午开会", "他的名字是什么"],
             ["能吃虾吗", "用户有猫吗", "用户喜欢什么茶"]),
            (["犬を飼っています", "卵アレルギーです", "車は赤い", "東京に住んでいます"], ["犬の名前は？", "卵は大丈夫？", "どんな車？"]),
            (["用户养了一只猫，叫小白", "用户怕狗", "用户开一辆车", "用户的女儿今年五岁", "用户的生日是三月八日"],
             ["用户的猫", "用户的狗", "用户的车"]),
            (["ユーザーは猫を飼っている", "ユーザーは犬が苦手", "ユーザーは車で通う", "ユーザーの娘は五歳です"],
             ["ユーザーの猫の名前は何ですか", "ユーザーの犬", "ユーザーの車"]),
            (["개를 키워요", "차는 빨간색", "술은 안 마셔요", "서울에 살아요"], ["개가 있나요?", "차가 뭐예요?", "술을 좋아하나요?"]),
        ]:
            self.store(*notes)
            self.assertEqual([self.find(question)[:1] for question in questions], [[0], [1], [2]], questions)
        self.assertEqual(self.order("能吃虾吗", {"text": "x", "tags": {"title": "对虾过敏"}}, "zebra"), [0])
        self.assertEqual(self.find("能吃虾吗", fuzzy=False) + self.find('"能吃虾吗"'), [])

    def test_too_much_is_not_silently_left_unrequired(self) -> None:
        self.store("tea")
        for query in '"tea" ' * 17, "tea " * 300:
            self.assertEqual(self.find(query), [0])
            answer = self.server.ask("POST", "/v1/search" + self.space, {"query": query, "require_phrases": True})
            self.assertEqual(answer.status, 400)

    def test_a_required_phrase_reads_only_so_much(self) -> None:
        self.store(*({"text": "x y " * 4000, "tags": {"half": str(place % 2)}} for place in range(80)))
        query = '"y y" ' * 16
        answer = self.server.ask("POST", "/v1/search" + self.space, {"query": query, "require_phrases": True})
        self.assertEqual(answer.status, 400)
        self.assertIn("add a filter", answer.json["error"]["message"])
        self.assertEqual(self.find(query, require_phrases=True, tags={"half": "0"}), [])
        self.assertEqual(self.find('"y x" ' * 16, require_phrases=True, limit=1), [79])
        self.assertEqual(len(self.find(query)), 80)

    def test_prefixes_and_typos_come_behind_the_word(self) -> None:
        for query, word in [
            ("kube", "Kubernetes"), ("postgres", "PostgreSQL"), ("deploym", "deployment"), ("Viena", "Vienna"),
            ("9f86d08", "9f86d081884c"), ("Hagel", "Hagelschäden"), ("kuberntes", "Kubernetes"), ("Масква", "Москва"),
            ("cubernetes", "Kubernetes"), ("recieved", "received"), ("configuraton", "configuration"),
            ("gardden", "garden"), ("Münhcen", "München"),
        ]:
            self.assertEqual(self.order(query, f"the {word}", "zebra"), [0], query)
            self.assertEqual(self.find(query, fuzzy=False) + self.find(f'"{query}"'), [], query)
            old = {"text": f"{query}{PADDING}?", "time": "1990"}
            self.assertEqual(self.order(query, old, f"the {word} {word}"), [0, 1], query)
        for query, word in ("car", "carpet"), ("house", "horse"), ("123456", "123457"), ("kbernets", "Cubernetes"):
            self.assertEqual(self.order(query, word), [], query)
        self.assertEqual(self.order("kuberntes upgrade", "Kubernetes upgrade", "printer upgrade"), [0, 1])
        self.assertEqual(self.order("backup postgres", "postgres backup", "PostgreSQL backup", "a backup"), [0, 1, 2])

    def test_of_about_equal_hits_the_newer_comes_first(self) -> None:
        graz, linz = "Ann lives in Graz", "Ann lives in Linz since she changed jobs last spring"
        query = "Where does Ann live?"
        for old, new in ("2020", "2026"), ("2026-01-01T10:00:00Z", "2026-01-01T10:00:01Z"), ("2020", None):
            self.assertEqual(self.order(query, {"text": linz, "time": new}, {"text": graz, "time": old}), [0, 1])
        self.assertEqual(self.order(query, graz, linz), [1, 0])
        self.store({"text": linz + PADDING, "time": "2026", "vector": [1, 0]},
                   {"text": graz + PADDING, "time": "2020", "vector": [1, 0]},
                   {"text": "Ann likes tea", "time": "2026-06", "vector": [1, 0]})
        self.assertEqual(self.find(query), [0, 1, 2])
        self.assertEqual(self.find(query, vector=[1, 1]), [0, 1, 2])

    def test_the_tool_takes_the_same(self) -> None:
        self.store("Kubernetes is down", "down is up")
        for arguments, ids in [({"query": "kube"}, ["0"]), ({"query": "kube", "fuzzy": False}, []),
                               ({"query": '"is down"', "require_phrases": True}, ["0"])]:
            call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call",
                    "params": {"name": "recall", "arguments": arguments}}
            result = self.server.ask("POST", "/mcp" + self.space, call).json["result"]
            self.assertEqual([hit["id"] for hit in json.loads(result["content"][0]["text"])["memories"]], ids)


class Properties(Case):
    def invent_note(self, chance: random.Random, text: str) -> dict[str, Any]:
        return {"text": text + chance.choice(".?"), "time": str(chance.randrange(2020, 2025)),
                "tags": {"user": chance.choice(["ann", "bob", "IT"]), "title": " ".join(chance.sample(WORDS, 2))},
                "vector": [chance.gauss(0, 1) for _ in range(4)] if chance.random() < 0.8 else None}

    def invent_searches(self, seed: int) -> tuple[list[dict[str, Any]], list[dict[str, Any]]]:
        chance = random.Random(seed)

        def words(most: int) -> str:
            return " ".join(chance.choices(WORDS, k=chance.randint(1, most)))

        notes = [self.invent_note(chance, words(chance.choice([3, 6, 40]))) for _ in range([8, 40, 200][seed % 3])]
        self.store(*notes)
        return notes, [{"query": chance.choice([words(1), words(3), f'"{words(2)}" {words(1)}']),
                        "vector": chance.choice([None, [1, 2, -1, 0]]), "require_phrases": chance.random() < 0.2}
                       for _ in range(40)]

    def test_a_rule_of_ranking_never_removes_a_hit(self) -> None:
        def found(**search: Any) -> set[tuple[int, str]]:
            return {(int(hit["id"]), way) for hit in self.hits(**search) for way in hit["found_by"]}

        for seed in SEEDS:
            notes, searches = self.invent_searches(seed)
            for search, model in zip(searches, itertools.cycle(notes)):
                everywhere = found(**search)
                for name, value in model["tags"].items():
                    passing = {hit for hit in everywhere if notes[hit[0]]["tags"][name] == value}
                    self.assertLessEqual(passing, found(**search, tags={name: value}), (seed, search, value))
                passing = {hit for hit in everywhere if notes[hit[0]]["time"] == model["time"]}
                self.assertLessEqual(passing, found(**search, datetime=model["time"]), (seed, search))
                self.assertLessEqual(found(**search, fuzzy=False), everywhere, (seed, search))
                self.assertLessEqual(found(**{**search, "vector": None}), everywhere, (seed, search))

    def test_the_order_does_not_depend_on_the_limit(self) -> None:
        for seed in SEEDS:
            for search in self.invent_searches(seed)[1]:
                hits = self.hits(**search)
                for limit in 1, 3, 10:
                    self.assertEqual(self.hits(**search, limit=limit), hits[:limit], (seed, search))

    def test_the_very_characters_come_before_their_parts(self) -> None:
        for seed in range(20 * len(SEEDS)):
            chance = random.Random(seed)
            parts = chance.sample("7 20 456 ann lee org db x the e29b Müller logs".split(), chance.randint(2, 5))
            joint, other_joint = chance.sample(".-_/:@,", 2)
            query = joint.join(parts)
            others = [joint.join(chance.sample(parts, len(parts))) for _ in range(8)] + [other_joint.join(parts)]
            texts = [f"See {query} here" + PADDING * chance.randrange(3) for _ in range(2)]
            texts += [f"{other} with " * chance.randint(1, 4) for other in others if other != query]
            chance.shuffle(texts)
            hits = self.order(query, *(self.invent_note(chance, text) for text in texts))
            self.assertEqual([texts[hit].startswith("See") for hit in hits], [True] * 2 + [False] * (len(texts) - 2),
                             (seed, query))

    def test_signs_count_at_the_ends_and_in_tags(self) -> None:
        for seed in range(20 * len(SEEDS)):
            chance = random.Random(seed)
            parts = chance.sample("107 200 456 env init force Müller".split(), chance.randint(1, 4))
            wanted = chance.choice(".{} --{} __{}__ @{} -{} {}% ::{} ${} {}/ ~/{}".split()).format(".".join(parts))
            others = [".".join(parts), ".".join(reversed(parts))]
            if len(parts) > 1 and seed % 2:
                self.store({"text": "db", "tags": {"at": wanted}, "time": "2020"},
                           *({"text": f"web {other}", "tags": {"at": other}} for other in others))
            else:
                text = chance.choice(["See {}.", "({})", "`{}`, too"]).format(wanted)
                self.store({"text": text, "time": "2020"}, *others)
            for query in wanted, f"Who has {wanted}?":
                self.assertEqual(self.find(query)[0], 0, (seed, query))

    def test_the_order_of_plain_words_only_breaks_ties(self) -> None:
        for seed in range(5 * len(SEEDS)):
            chance = random.Random(seed)
            words = chance.sample("Ann lives garden green tea Häuser password".split(), chance.randint(2, 5))
            query, other = " ".join(words), " ".join(reversed(words))
            self.assertEqual(self.order(query, query, other), [0, 1], query)
            self.assertGreater(self.hits(query)[1]["score"], 0.98, query)
            self.store({"text": other, "time": "2026"}, {"text": query, "time": "2025"})
            self.assertEqual(self.find(query), [0, 1], query)
            self.assertEqual(self.order(f"Where does {query}?", other, f"Bob: Where does {query}?"), [0, 1], query)
        self.assertEqual(self.order("東京都", "京都と東京", "東京都？"), [0, 1])

    def test_a_similar_word_is_never_ahead_of_the_word(self) -> None:
        pairs = [("Daniel", "Daniela"), ("Daniela", "Daniel"), ("Viena", "Vienna"), ("Vienna", "Viena"),
                 ("Anna", "Annapurna"), ("Martin", "Martina"), ("Mario", "Maria"), ("Haus", "Häuser")]
        for seed, (word, similar) in itertools.product(SEEDS, pairs):
            chance = random.Random(f"{seed} {word}")
            exact: list[Note] = [{"text": "Likes tea", "tags": {"user": word.lower()}}] * chance.choice([0, 1, 30])
            exact += [self.invent_note(chance, word + PADDING * chance.randrange(9)) | {"tags": {}} for _ in range(2)]
            others = [f"{similar} called " + f"{similar} " * chance.randint(1, 9) for _ in range(2)]
            self.store(*exact, *others)
            for fuzzy in True, False:
                self.assertCountEqual(self.find(word, fuzzy=fuzzy)[:len(exact)], range(len(exact)), (seed, word))
            self.assertEqual(self.order(f"{word} called", f"{word} called", *others)[0], 0, (seed, word))
            self.store(*({"text": text, "tags": {"user": word}} for text in (*others, "Likes tea")))
            self.assertEqual([hit["score"] for hit in self.hits(word)], [1, 1, 1], (seed, word))


if __name__ == "__main__":
    unittest.main()
