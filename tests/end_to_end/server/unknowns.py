"""Conditions that can't be evaluated, values in several spellings, and empty ones: each route against a model."""
import json
import operator
import random
import re
import unicodedata
import unittest
from decimal import Decimal
from typing import Any
from urllib.parse import quote, unquote

from harness import Server

Json = dict[str, Any]
FALSE, UNKNOWN, TRUE = range(3)
ORDERS = {"gt": operator.gt, "gte": operator.ge, "lt": operator.lt, "lte": operator.le}
NAMES = ["n", "größe", "gro\u0308ße", "K", "\u212a"]
NUMBERS = ["5", "5.0", "5e0", "50e-1", "0.5E+1", "-5", "50", "0", "-0.0", "1.1", "1.10", "12.5", "1234", "1.234",
           "123456789012345678901", "123456789012345678902"]
LOCAL = {"12,5": ["12.5"], "1,234": ["1234", "1.234"], "1 234,0": ["1234"], "5,0": ["5"]}  # what each may mean
DAYS = ["2020-05-03", "2021-01-09"]
TEXTS = ["Zürich", "Zu\u0308rich", "Zurich", "Zürichs", "한", "\u1112\u1161\u11ab", "하", "\u1ec7", "e\u0302\u0323",
         "\u00ea\u0323", "Å", "\u212b", "ann", "*"]
VALUES = [*NUMBERS, *LOCAL, *DAYS, *TEXTS, "005"]
ASKED: list[Any] = [*VALUES, 5, 5.0, 0, 1.1, 12.5, 1234, 123456789012345678901]
BOUNDS: list[Any] = [0, 5, 12.5, "2020-12-01", "Zz", "Zu\u0308rich", "f"]
ITEMS = "/ogc/collections/memories/items"
server = Server()


def setUpModule() -> None:
    unittest.enterModuleContext(server)


def nfc(text: str) -> str:
    return unicodedata.normalize("NFC", text)


def listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def is_number(text: str) -> bool:
    return bool(re.fullmatch(r"-?(0|[1-9]\d*)(\.\d+)?([eE][-+]?\d+)?", text))


def equals(asked: Any, value: str, is_alone: bool) -> int:
    text = str(asked)
    if nfc(text) == nfc(value):
        return TRUE
    meanings = [set(map(Decimal, [each] if is_number(each) else LOCAL.get(each, []))) for each in (text, value)]
    if not meanings[0] & meanings[1]:
        return UNKNOWN if text == "*" and is_alone else FALSE
    if not is_number(text) or not is_number(value):
        return UNKNOWN
    may_be_code = any(re.fullmatch(r"\d+[eE]\d+", each) for each in (text, value))
    return TRUE if not isinstance(asked, str) or (Decimal(text) % 1 == 0 and not may_be_code) else UNKNOWN


def comparable(text: str) -> dict[str, Any]:
    kinds: dict[str, Any] = {}
    if is_number(text) or text.isdigit():
        kinds["number"] = Decimal(text)
    if re.fullmatch(r"\d{4}(-\d\d-\d\d)?", text):
        kinds["time"] = text
    return kinds or {"text": nfc(text)}


def is_within(value: str, order: str, bound: Any) -> int:
    own, (kind, end) = comparable(value), *comparable(str(bound)).items()
    return TRUE * ORDERS[order](own[kind], end) if kind in own else UNKNOWN


def judge_tag(values: list[str], test: Any) -> int:
    def has_any(asked: Any) -> int:
        is_alone = len(listed(asked)) == 1
        return max((equals(each, value, is_alone) for each in listed(asked) for value in values), default=FALSE)

    if not isinstance(test, dict):
        return min(map(has_any, listed(test)))
    if ORDERS.keys() & test:
        return max((min(is_within(value, *bound) for bound in test.items()) for value in values), default=FALSE)
    (name, asked), = test.items()
    if name == "exists":
        return TRUE * (asked == bool(values))
    return has_any(asked) if name in ("eq", "in") else TRUE - has_any(asked)


def judge(note: Json, asked: Json) -> int:
    truths = []
    for name, test in asked.get("tags", {}).items():
        values = [value for own, some in note["tags"].items() if nfc(own) == nfc(name) for value in listed(some)]
        truths.append(judge_tag(values, test))
    if "datetime" in asked:
        truths.append(TRUE * (note["time"] == asked["datetime"]))
    truths += [judge(note, inner) for inner in asked.get("and", [])]
    truths += [TRUE - judge(note, inner) for inner in asked.get("not", [])]
    if "or" in asked:
        truths.append(max(judge(note, inner) for inner in asked["or"]))
    return min(truths)


def make_note(chance: random.Random, number: int) -> Json:
    tags = {name: chance.choice([chance.choice(VALUES), chance.sample(VALUES, 2)])
            for name in NAMES if chance.random() < 0.5}
    return {"id": f"n{number:04}", "text": "hail", "tags": tags, "time": chance.choice([None, *DAYS])}


def make_filter(chance: random.Random, depth: int = 2) -> Json:
    made: Json = {}
    for kind in chance.choices(["tags"] * 5 + ["datetime"] + ["or", "not", "and"] * depth, k=chance.choice([1, 1, 2])):
        if kind == "tags":
            one, two, bound = chance.choice(ASKED), chance.sample(ASKED, 2), chance.choice(BOUNDS)
            made[kind] = {chance.choice(NAMES): chance.choice([
                one, [one], {"eq": one}, {"ne": one}, {"in": two}, {"nin": two}, {"exists": chance.random() < 0.5},
                {chance.choice(list(ORDERS)): bound}, {"gte": bound, "lt": chance.choice(BOUNDS)}])}
        elif kind == "datetime":
            made[kind] = chance.choice(DAYS)
        else:
            made[kind] = [make_filter(chance, depth - 1) for _ in range(chance.randint(1, 2))]
    return made


def ids(notes: list[Json]) -> list[str]:
    return sorted(note["id"] for note in notes)


def warning_of(answer: Json) -> str:
    return " ".join(answer.get("warnings", []))


def count_in(warning: str) -> int:
    return sum(map(int, re.findall(r"can't be evaluated for (\d+)", warning)))


class Case(unittest.TestCase):
    server = server

    def send(self, method: str, path: str, body: Any = None, **parameters: Any) -> Any:
        texts = {"space": self.id()[-40:]} | {name: value if isinstance(value, str) else json.dumps(value)
                                              for name, value in parameters.items()}
        query = "&".join(f"{quote(name)}={quote(text)}" for name, text in texts.items())
        return self.server.ask(method, f"{path}?{query}", body)

    def ask(self, method: str, path: str, body: Any = None, **parameters: Any) -> Any:
        answer = self.send(method, path, body, **parameters)
        self.assertEqual(answer.status, 200, (answer, body, parameters))
        return answer.json

    def tool(self, name: str, arguments: Json) -> Any:
        """The result, or the text of a refusal."""
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "arguments": arguments}}
        result = self.ask("POST", "/mcp", call)["result"]
        return result["content"][0]["text"] if result["isError"] else result["structuredContent"]

    def store(self, **tags_by_id: Json) -> None:
        self.ask("POST", "/v1/memories", [{"id": id, "text": "", "tags": tags} for id, tags in tags_by_id.items()])


class Unknowns(Case):
    def check(self, asked: Json, notes: list[Json]) -> tuple[list[str], list[str]]:
        """Returns the ids for which the filter is true, and unknown."""
        truths = [judge(note, asked) for note in notes]
        wanted, unknown = (ids([note for note, own in zip(notes, truths) if own == truth]) for truth in (TRUE, UNKNOWN))

        def agrees(found: list[Json], warning: str, limit: int = 1000) -> None:
            self.assertEqual((ids(found), count_in(warning)), (wanted[:limit], len(unknown)), asked)
            self.assertLessEqual(set(re.findall(r'memory "(\w+)"', warning)), set(unknown), asked)

        for answer in (self.ask("POST", "/v1/search", {**asked, "query": "hail", "limit": 1000}),
                       self.ask("GET", "/v1/memories", filter=asked, limit=1000)):
            agrees(answer["memories"], warning_of(answer))
        export = self.send("GET", "/v1/memories", filter=asked, f="jsonl")
        agrees(list(map(json.loads, export.body.splitlines())), unquote(export.headers.get("Memories-Warning", "")))
        items = self.ask("GET", ITEMS, filter=asked, limit=2)
        agrees(items["features"], warning_of(items), 2)
        self.assertEqual(items["numberMatched"], len(wanted), asked)
        preview = self.tool("forget", {**asked, "dry_run": True})
        agrees(preview["examples"], warning_of(preview), 10)
        self.assertEqual((preview["count"], preview.get("unknown", 0)), (len(wanted), len(unknown)), asked)
        self.assertEqual(count_in(warning_of(self.tool("recall", asked))), len(unknown), asked)
        return wanted, unknown

    def test_each_route_agrees_with_the_model(self) -> None:
        notes = [make_note(random.Random(number), number) for number in range(400)]
        self.ask("POST", "/v1/memories", notes)
        doubtful = 0
        for seed in range(200):
            chance = random.Random(seed)
            asked = make_filter(chance)
            wanted, unknown = self.check(asked, notes)
            doubtful += bool(wanted and unknown)
            if seed % 10:
                continue

            deletion = self.ask("DELETE", "/v1/memories", filter=asked)
            self.assertEqual((deletion["deleted"], deletion.get("unknown", 0)), (len(wanted), len(unknown)), asked)
            self.assertEqual(ids(self.ask("GET", "/v1/memories", limit=1000)["memories"]),
                             [id for id in ids(notes) if id not in wanted])
            for id in wanted:
                notes[int(id[1:])] = make_note(chance, int(id[1:]))
            self.ask("POST", "/v1/memories", [notes[int(id[1:])] for id in wanted])
        self.assertGreater(doubtful, 50)

    def test_a_parameter_is_a_text(self) -> None:
        self.store(a={"n": "5"}, b={"n": "5.0"}, c={"n": "5e+0"}, d={"n": "005"}, e={"n": "1.1"}, f={"n": "1.10"})
        self.assertEqual(ids(self.ask("GET", "/v1/memories", **{"tag.n": "5"})["memories"]), ["a", "b", "c"])
        deletion = self.ask("DELETE", "/v1/memories", **{"tag.n": "1.10"})
        self.assertEqual((deletion["deleted"], deletion["unknown"]), (1, 1))

    def test_a_deletion_by_a_text_spares_codes_that_look_like_exponents(self) -> None:
        self.store(a={"room": "20"}, b={"room": "2E1"}, c={"room": "0e12"}, d={"room": "0e34"})
        self.assertEqual(ids(self.ask("POST", "/v1/search", {"tags": {"room": 20}})["memories"]), ["a", "b"])
        for room in "20", "0e12":
            self.ask("DELETE", "/v1/memories", **{"tag.room": room})
        self.assertEqual(ids(self.ask("GET", "/v1/memories")["memories"]), ["b", "d"])

    def test_a_star_among_other_values_is_a_value(self) -> None:
        self.store(a={"user": "ann"}, b={"user": "bob"}, c={"user": "*"})
        for test, wanted in ("nin", ["b"]), ("in", ["a", "c"]):
            answer = self.ask("POST", "/v1/search", {"tags": {"user": {test: ["ann", "*"]}}})
            self.assertEqual((ids(answer["memories"]), warning_of(answer)), (wanted, ""))

    def test_a_star_names_no_note_of_somebody_else(self) -> None:
        self.store(a={"user": "ann", "size": 12}, b={"user": "bob", "size": "secret"})
        asked = {"tags": {"size": {"gte": 10}}, "or": [{"tags": {"user": "ann"}}, {"tags": {"user": "*"}}]}
        for answer in self.ask("POST", "/v1/search", asked), self.ask("GET", "/v1/memories", filter=asked):
            self.assertEqual(ids(answer["memories"]), ["a"])
            self.assertNotIn("secret", warning_of(answer))

    def test_a_warning_names_the_bound_that_is_of_another_kind(self) -> None:
        self.store(a={"size": 5})
        answer = self.ask("POST", "/v1/search", {"tags": {"size": {"gte": 1, "lt": "2026-05"}}})
        self.assertIn('with the bound "2026-05"', warning_of(answer))

    def test_a_warning_stays_within_the_rest_of_the_filter(self) -> None:
        self.store(a={"user": "ann", "size": "big"}, b={"user": "bob", "size": "12,5"}, c={"user": "cy", "size": 3})
        self.ask("POST", "/v1/memories", [{"text": "", "tags": {"user": "cy", "size": "secret"}}], space="other")
        for user, wanted in ("bob", '1 memory, .* tag "size" of the memory "b" is "12,5"'), ("cy", "^$"):
            asked = {"tags": {"user": user, "size": {"gte": 10}}}
            for answer in self.ask("POST", "/v1/search", asked), self.ask("GET", "/v1/memories", filter=asked):
                self.assertRegex(warning_of(answer), wanted)

        export = self.send("GET", "/v1/memories", filter=asked, f="jsonl", space="*")
        self.assertIn('"secret"', export.headers["Memories-Warning"])
        wildcard = self.ask("DELETE", "/v1/memories", filter={"not": {"tags": {"user": "*"}}})
        self.assertEqual((wildcard["deleted"], wildcard["unknown"]), (0, 3))
        self.assertRegex(warning_of(wildcard), 'not deleted: "\\*" is not a wildcard.*"user".*exists')

    def test_a_patch_finds_a_tag_in_any_spelling(self) -> None:
        self.store(a={"größe": "1", "Å": "2"})
        self.ask("PATCH", "/v1/memories/a", {"tags": {"gro\u0308ße": None, "A\u030a": "3"}})
        self.assertEqual(self.ask("GET", "/v1/memories/a")["tags"], {"A\u030a": "3"})


class EmptyValues(Case):
    def answers(self) -> list[tuple[str, Any]]:
        """The name of the empty value, and the answer or the text of a refusal."""
        def result(answer: Any) -> Any:
            return answer.json if answer.status == 200 else json.dumps(answer.json["error"])

        self.store(a={"user": "ann"})
        tests: list[Any] = [None, [], "", [""], {"eq": ""}, {"ne": ""}, {"in": ["ann", ""]}]
        searches: list[tuple[str, Json]] = [("tags.user", {"tags": {"user": test}}) for test in tests]
        searches += [("tags", {"tags": {}}), ("tags.user", {"or": [{"tags": {"user": ""}}]})]
        found = [(name, self.tool("recall", asked)) for name, asked in searches]
        searches += [(name, {name: None}) for name in ("tags", "bbox", "datetime", "or", "not")]
        found += [(name, result(self.send("POST", "/v1/search", asked))) for name, asked in searches]

        nothing: list[Any] = ["", [], {}, "None"]
        found += [(name, self.tool("recall", {name: value})) for name in ("tags", "created") for value in nothing]
        found.append(("tags.user", self.tool("forget", {"tags": {"user": ""}})))
        for method, path in ("GET", "/v1/memories"), ("DELETE", "/v1/memories"), ("GET", ITEMS):
            found.append(("tag.user", result(self.send(method, path, **{"tag.user": ""}))))
            found.append(("tags.user", result(self.send(method, path, filter={"tags": {"user": ""}}))))
        self.assertEqual(ids(self.ask("GET", "/v1/memories")["memories"]), ["a"])
        return found

    def test_each_is_named_in_a_warning(self) -> None:
        for name, answer in self.answers():
            self.assertIn(f" for {name};", warning_of(answer))
        export = self.send("GET", "/v1/memories", f="csv", **{"tag.user": ""})
        self.assertIn("tag.user", export.headers["Memories-Warning"])
        self.assertEqual(ids(self.ask("POST", "/v1/search", {"tags": {"user": None}})["memories"]), ["a"])

    def test_each_is_refused_under_the_rule(self) -> None:
        self.server = self.enterContext(Server(environment={"MEMORIES_SERVER_REFUSE_EMPTY_FILTERS": "true"}))
        for name, refusal in self.answers():
            self.assertIn(name, refusal)
            self.assertIn("this filter value is empty", refusal)
        strict = self.tool("recall", {"query": None, "tags": None, "bbox": None})
        self.assertEqual(ids(strict["memories"]), ["a"])
        self.assertIn("no value for tags, bbox;", warning_of(strict))


if __name__ == "__main__":
    unittest.main()
