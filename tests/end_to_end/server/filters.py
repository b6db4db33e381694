"""Seeded filters against a judge that tests each note: in the store's indexes, the search index, and the tools."""
import json
import operator
import random
import unittest
from typing import Any
from unittest.mock import patch
from urllib.parse import quote

from harness import Server

Json = dict[str, Any]
ORDERS = {"gt": operator.gt, "gte": operator.ge, "lt": operator.lt, "lte": operator.le}
DAYS = [f"2026-{month:02}-{day:02}" for month in (1, 5, 11) for day in (1, 9, 28)]
VALUES: dict[str, list[Any]] = {"user": ["ann", "anna", "bob", "Zoe", "zoë", "z" * 300], "due": DAYS,
                                "size": [-20, -1.5, 0, 2, 9, 10, 100, 1e21], "rare": list(range(200))}
WORDS = "hail rain maize barley well pump goat fence".split()
server = Server()


def setUpModule() -> None:
    unittest.enterModuleContext(server)


def make_note(chance: random.Random, number: int) -> Json:
    tags = {name: chance.choice([chance.choice(values), chance.sample(values, 2)])
            for name, values in VALUES.items() if chance.random() < 0.8}
    place = {"type": "Point", "coordinates": [chance.randrange(10), chance.randrange(10)]}
    return {"id": f"n{number:04}", "text": " ".join(chance.choices(WORDS, k=3)), "tags": tags,
            "time": chance.choice([None, *DAYS]), "place": chance.choice([None, place, place]),
            "vector": [1, chance.randrange(4), chance.randrange(4)],
            "created": chance.choice(DAYS[:5]) + "T10:00:00Z", "updated": chance.choice(DAYS[4:]) + "T11:00:00Z"}


def make_test(chance: random.Random, values: list[Any]) -> Any:
    one, two = chance.choice(values), sorted(chance.sample(values, 2))
    return chance.choice([one, two, {"eq": one}, {"ne": one}, {"in": two * 2}, {"nin": two},
                          {"exists": chance.random() < 0.5}, {chance.choice(list(ORDERS)): one},
                          {"gt": two[0], "ne": one, "lte": two[1]}])


def make_filter(chance: random.Random, depth: int = 3) -> Json:
    kinds = ["tags"] * 4 + ["bbox", "datetime", "created", "updated"] + ["or", "or", "not", "not", "and"] * depth
    made: Json = {}
    for kind in chance.choices(kinds, k=chance.choice([1, 1, 2])):
        if kind == "tags":
            name = chance.choice(list(VALUES))
            made.setdefault(kind, {})[name] = make_test(chance, VALUES[name])
        elif kind == "bbox":
            made[kind] = [chance.randrange(5), chance.randrange(5), chance.randrange(4, 10), chance.randrange(4, 10)]
        elif kind in ("or", "and", "not"):
            inner = [make_filter(chance, depth - 1) for _ in range(chance.randint(1, 3 if kind == "or" else 2))]
            made[kind] = inner[0] if kind == "not" and len(inner) == 1 else inner
        else:
            made[kind] = "/".join(sorted(chance.choices(DAYS, k=2)))
    return made


def listed(value: Any) -> list[Any]:
    return value if isinstance(value, list) else [value]


def tag_passes(values: list[Any], test: Any) -> bool:
    if not isinstance(test, dict):
        return set(listed(test)) <= set(values)
    bounds = ORDERS.keys() & test
    return ((not bounds or any(all(ORDERS[name](value, test[name]) for name in bounds) for value in values))
            and test.get("exists", bool(values)) == bool(values)
            and all(set(listed(test[name])).isdisjoint(values) == (name in ("ne", "nin"))
                    for name in test.keys() & {"eq", "in", "ne", "nin"}))


def holds(note: Json, kind: str, condition: Any) -> bool:
    if kind == "tags":
        return all(tag_passes(listed(note["tags"].get(name, [])), test) for name, test in condition.items())
    if kind == "bbox":
        return bool(note["place"]) and all(condition[axis] <= note["place"]["coordinates"][axis] <= condition[axis + 2]
                                           for axis in (0, 1))
    if kind in ("or", "and", "not"):
        results = [passes(note, inner) for inner in listed(condition)]
        return {"or": any(results), "and": all(results), "not": not any(results)}[kind]
    return bool(condition[:10] <= (note["time" if kind == "datetime" else kind] or "")[:10] <= condition[11:])


def passes(note: Json, conditions: Json) -> bool:
    return all(holds(note, *each) for each in conditions.items())


def ids(answer: Json) -> list[str]:
    return [note["id"] for note in answer["memories"]]


def negates_a_list(asked: Json, is_negated: bool = False) -> bool:
    return (is_negated and any(isinstance(test, list) for test in asked.get("tags", {}).values())
            or any(negates_a_list(inner, is_negated != (kind == "not"))
                   for kind in ("or", "and", "not") for inner in listed(asked.get(kind, []))))


class Filters(unittest.TestCase):
    def ask(self, method: str, path: str, body: Any = None, status: int = 200, **parameters: Any) -> Any:
        query = "".join(f"&{name}={quote(json.dumps(value))}" for name, value in parameters.items())
        answer = server.ask(method, f"{path}?space={self.id()[-40:]}{query}", body)
        self.assertEqual(answer.status, status, (answer, parameters or body))
        return answer.json

    def tool(self, name: str, arguments: Json) -> Any:
        """The result, or the text of a refusal."""
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": name, "arguments": arguments}}
        result = self.ask("POST", "/mcp", call)["result"]
        return result["content"][0]["text"] if result["isError"] else result["structuredContent"]

    def fill(self, count: int) -> list[Json]:
        chance = random.Random(1)
        notes = [make_note(chance, number) for number in range(count)]
        self.ask("POST", "/v1/memories", notes)
        return notes

    def test_each_route_agrees_with_the_judge(self) -> None:
        notes = self.fill(900)
        telling = 0
        for seed in range(150):
            chance = random.Random(seed)
            asked = make_filter(chance)
            wanted = [note["id"] for note in notes if passes(note, asked)]
            telling += 0 < len(wanted) < len(notes)
            self.assertEqual(sorted(ids(self.ask("POST", "/v1/search", {**asked, "limit": 1000}))), wanted, asked)
            for limit in 3, 1000:  # a short page tests note by note, and a long one reads the indexes
                self.assertEqual(ids(self.ask("GET", "/v1/memories", filter=asked, limit=limit)), wanted[:limit], asked)
            preview = self.tool("forget", {**asked, "dry_run": True})
            if negates_a_list(asked):
                self.assertIn("a list protects only", preview)
                continue
            self.assertEqual((preview["count"], [each["id"] for each in preview["examples"]]),
                             (len(wanted), wanted[:10]), asked)
            if seed % 10 == 0 and wanted:
                self.assertEqual(self.ask("DELETE", "/v1/memories", filter=asked)["deleted"], len(wanted))
                self.assertEqual(ids(self.ask("GET", "/v1/memories", limit=1000)),
                                 [note["id"] for note in notes if note["id"] not in wanted])
                for gone in wanted:
                    notes[int(gone[1:])] = make_note(chance, int(gone[1:]))
                self.ask("POST", "/v1/memories", [notes[int(gone[1:])] for gone in wanted])
        self.assertGreater(telling, 100)

    def test_a_filter_too_costly_for_the_indexes(self) -> None:
        notes = self.fill(900)
        asked: Json = {"or": [{"tags": {"rare": {"gt": 150 + step}}} for step in range(40)]}
        for _ in range(7):
            asked = {"or": [asked]}
        wanted = [note["id"] for note in notes if passes(note, asked)]
        self.assertEqual(ids(self.ask("GET", "/v1/memories", filter=asked, limit=1000)), wanted)
        self.assertEqual(self.ask("DELETE", "/v1/memories", filter=asked, dry_run=True)["count"], len(wanted))

    def test_a_bound_says_how_values_compare(self) -> None:
        values = ["004", "10", "9007199254740993", "abc", "nan", "now", "2020-05-03", "2020-05-31T23:30:00-07:00",
                  "2020-06-01 05:00"]
        self.ask("POST", "/v1/memories", [{"id": value, "text": "", "tags": {"v": value}} for value in values])
        for test, wanted in (({"lt": "10"}, [0]), ({"gte": 4, "lte": 1e1}, [0, 1]), ({"gt": 9007199254740992}, [2]),
                             ({"gt": "ab", "lt": "no"}, [3, 4]), ({"lte": "2020-05"}, [6, 7]), ({"gt": "2020-05"}, [8]),
                             ({"gt": "2020-06-01T06:00Z"}, [7]), ({"lt": "now"}, [6, 7, 8]),
                             ({"gte": 2020, "lte": 2020}, [6, 7, 8]), ({"lt": "yesterday"}, [3, 4, 5])):
            asked = {"tags": {"v": test}}
            for answer in self.ask("GET", "/v1/memories", filter=asked), self.tool("recall", asked):
                self.assertEqual(sorted(map(values.index, ids(answer))), wanted, test)

    def test_a_doubtful_filter_deletes_nothing(self) -> None:
        self.fill(5)
        deep = any_user = {"tags": {"user": {"exists": True}}}
        for _ in range(9):
            deep = {"and": deep}  # type: ignore[dict-item]
        tests: list[Any] = [None, [], {}, {"nin": []}, {"ne": None}, {"gte": ""}, {"like": "a"}, {"gt": 1, "gte": 1},
                            {"eq": ["a"]}, {"exists": 1}, {"nin": list(range(1001))}, {"nin": '["ann"]'},
                            {"nin": "ann,bob"}, {"ne": ""}, {"ne": '["ann"]'}, {"nin": ["ann", "None"]},
                            *({"lt": bound} for bound in ("31.12.2024", "2026-5-1", "2,5", "$5"))]
        wrong: list[Json] = [{"or": []}, {"not": {}}, {"or": [{}]}, {"or": any_user}, {"or": [any_user] * 51}, deep,
                             {"id": ""}, {"datetime": ""}, {"and": [{"created": "/"}]}, {"not": {"user": "ann"}},
                             {"not": {"tags": {"user": ""}}}, {"not": {"tags": {"user": ["ann", "bob"]}}},
                             {"datetime": "None"}, {"updated": {"lt": "2026"}}, {"tags": {}},
                             {"or": [{"created": "2026", "tags": {}}]}, {"or": [{"created": "2026", "not": None}]},
                             *({"tags": {"user": test}} for test in tests)]
        for asked in wrong:
            self.ask("DELETE", "/v1/memories", status=400, filter={**asked, "created": "2026"})
            self.assertIsInstance(self.tool("forget", {**asked, "created": "2026"}), str, asked)
        self.ask("DELETE", "/v1/memories", status=400, filter={})
        self.ask("DELETE", "/v1/memories", status=400, all=True, dry_run=1)
        self.assertIn("dry_run", self.tool("forget", {"created": "2026", "dry_run": "yes"}))
        self.assertEqual(len(ids(self.ask("GET", "/v1/memories"))), 5)
        refusal = self.ask("POST", "/v1/search", {"or": [any_user, {"tags": {"a": {"like": 1}}}]}, 400)
        self.assertEqual(refusal["error"]["param"], "or[1].tags.a.like")

    def test_a_deletion_has_a_preview_and_a_bound(self) -> None:
        self.fill(30)
        preview = self.ask("DELETE", "/v1/memories", all=True, dry_run=True)
        self.assertEqual((preview["count"], preview["deleted"]), (30, 0))
        self.assertEqual(self.ask("DELETE", "/v1/memories", None, 409, all=True, max_count=29)["error"]["param"],
                         "max_count")
        self.assertIn("30 memories match", self.tool("forget", {"created": "2026", "max_count": 20}))
        self.assertEqual(self.tool("forget", {"id": "n0001", "dry_run": True})["count"], 1)
        self.assertIn("max_count", self.tool("forget", {"id": "n0001", "max_count": 0}))
        self.assertTrue(self.tool("forget", {"id": "n0001", "tags": {}, "max_count": ""})["deleted"])
        self.assertEqual(self.tool("forget", {"id": None, "created": "2026", "max_count": 29})["count"], 29)

    def test_forget_needs_a_count_only_under_the_rule(self) -> None:
        self.fill(30)
        self.assertEqual(self.tool("forget", {"created": "2026"})["count"], 30)

        with Server(environment={"MEMORIES_SERVER_FORGET_NEEDS_COUNT": "true"}) as other:
            self.enterContext(patch.dict(globals(), server=other))
            self.fill(30)
            self.assertRegex(self.tool("forget", {"created": "2026"}), '30 memories match.*defaults: "1.1"')
            self.assertNotIn("defaults", self.tool("forget", {"created": "2026", "max_count": 20}))
            self.assertEqual(self.tool("forget", {"created": "2026", "max_count": 30})["count"], 30)

    def test_pages_have_each_hit_once(self) -> None:
        self.fill(300)
        text, vector = {"query": "hail on the maize"}, {"vector": [1, 2, 1]}
        searches: list[Json] = [{}, text, vector, {**text, **vector}, {**text, "not": {"tags": {"user": "ann"}}}]
        for search in searches:
            whole = ids(self.ask("POST", "/v1/search", {**search, "limit": 1000, "exact": True}))
            for by_tool in False, True:
                found: list[str] = []
                page: Json = {"next_offset": 0}
                while "next_offset" in page:
                    asked = {**search, "limit": 17, "offset": page["next_offset"], "exact": True}
                    page = self.tool("recall", asked) if by_tool else self.ask("POST", "/v1/search", asked)
                    found += ids(page)
                self.assertEqual(found, whole, search)

    def test_what_a_search_leaves_out_is_told(self) -> None:
        self.fill(1005)
        for answer, count in ((self.ask("POST", "/v1/search", {"limit": 1001}), 1000),
                              (self.ask("POST", "/v1/search", {"offset": 995}), 5),
                              (self.ask("POST", "/v1/search", {"offset": 1e30}), 0),
                              (self.ask("GET", "/v1/memories", limit=1001), 1000)):
            self.assertEqual((len(ids(answer)), answer.get("next_offset")), (count, None))
            self.assertIn("limit was reduced", answer["warnings"][0])
        self.assertIn("limit was reduced", self.tool("recall", {"limit": 101})["hint"])
        both = {"query": "hail", "vector": [1, 2, 3]}
        self.assertNotIn("warnings", self.ask("POST", "/v1/search", both))
        for mistaken in {**both, "model": "typo"}, {**both, "vector": [1, 2]}, {"query": "zzz", "vector": [1]}:
            self.assertRegex(self.ask("POST", "/v1/search", mistaken)["warnings"][0], 'full-text only.*"" with 3')


if __name__ == "__main__":
    unittest.main()
