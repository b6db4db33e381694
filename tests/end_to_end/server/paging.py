"""A cursor gives each hit of its first search once, on any server, whatever is written meanwhile."""
import itertools
import json
import unittest
from collections.abc import Callable, Iterator
from typing import Any

from harness import Server

Json = dict[str, Any]
QUERIES: list[Json] = [{"query": "hail"}, {"vector": [1, 0]}, {"query": "hail", "vector": [1, 0]}, {}]


def note_of(name: object, number: int = 0, **members: Any) -> Json:
    return {"id": str(name), "text": "Hail" + " and rain" * (number % 13), "vector": [1, number % 17],
            "tags": {"user": "ann"}, **members}


def ids(pages: list[Json]) -> list[str]:
    return [hit["id"] for page in pages for hit in page["memories"]]


class Paging(unittest.TestCase):
    def setUp(self) -> None:
        self.server = self.enterContext(Server(tokens={"bob": ("read", "bob")}))

    def write(self, notes: list[Json]) -> None:
        answer = self.server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertEqual(answer.status, 200, answer)

    def search(self, query: Json) -> Json:
        answer = self.server.ask("POST", "/v1/search", query)
        self.assertEqual(answer.status, 200, answer)
        return dict(answer.json)

    def recall(self, arguments: Json) -> Json:
        call = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "recall", "arguments": arguments}}
        result = self.server.ask("POST", "/mcp", call).json["result"]
        self.assertFalse(result.get("isError"), result)
        return dict(json.loads(result["content"][0]["text"]))

    def pages(self, query: Json, ask: Callable[[Json], Json] | None = None) -> Iterator[Json]:
        page: Json = {"next_cursor": "start"}
        while "next_cursor" in page:
            yield (page := (ask or self.search)({**query, "cursor": page["next_cursor"]}))

    def expect_refusal(self, query: Json, status: int, part: str, **options: Any) -> None:
        answer = self.server.ask("POST", "/v1/search", query, **options)
        self.assertEqual(answer.status, status, answer)
        self.assertIn(part, answer.json["error"]["message"])

    def test_each_hit_comes_once_while_better_ones_are_written(self) -> None:
        serials = itertools.count()
        for query, ask in [*((query, self.search) for query in QUERIES), (QUERIES[0], self.recall)]:
            self.server.ask("DELETE", "/v1/memories?all=true")
            self.write([note_of(number, number) for number in range(100)])
            expected = ids([self.search({**query, "limit": 100})])

            pages = []
            for page in self.pages(query, ask):
                pages.append(page)
                self.write([note_of(f"new{next(serials)}") for _ in range(120)])
                self.write([note_of(name, time="2026") for name in (expected[0], expected[-1])])
            self.assertEqual(ids(pages[:1]), expected[:10])
            self.assertCountEqual(ids(pages), expected)
            self.assertEqual([len(page["memories"]) for page in pages], [10] * 10)
            self.assertEqual([hit["id"] for page in pages for hit in page["memories"] if "time" in hit], expected[-1:])
            self.assertFalse(any("warnings" in page or "next_offset" in page for page in pages))

    def test_what_is_deleted_or_no_hit_any_more_does_not_come(self) -> None:
        self.write([note_of(number, number) for number in range(30)])
        query = {"query": "hail", "tags": {"user": "ann"}}
        order = ids([self.search({**query, "limit": 30})])
        cursor = self.search({**query, "cursor": "start"})["next_cursor"]
        self.assertEqual(ids([self.search({**query, "cursor": cursor})]), order[10:20])

        self.server.ask("DELETE", f"/v1/memories/{order[10]}")
        self.write([note_of(order[11], text="Frost"), note_of(order[12], tags={"user": "bob"})])
        page = self.search({"cursor": cursor, "limit": 20, **dict(reversed(query.items()))})
        self.assertEqual(ids([page]), order[13:])
        self.assertNotIn("next_cursor", page)

    def test_a_cursor_serves_only_its_own_search(self) -> None:
        self.write([note_of(number) for number in range(30)])
        query = {"query": "hail", "cursor": self.search({"query": "hail", "cursor": "start"})["next_cursor"]}
        for other in {"query": "rain"}, {"tags": {"user": "ann"}}, {"vector": [1, 0]}:
            self.expect_refusal({**query, **other}, 400, "belongs to another search")
        self.expect_refusal(query, 400, "belongs to another search", token="bob")
        self.expect_refusal({**query, "offset": 10}, 400, "either a cursor or an offset")
        for wrong in 10, "10", query["cursor"] + "0", query["cursor"][1:]:
            self.expect_refusal({**query, "cursor": wrong}, 400, '"start" is expected')
        self.expect_refusal({**query, "cursor": query["cursor"][:-6]}, 400, "has been changed")

    def test_any_server_with_the_notes_continues_a_cursor(self) -> None:
        notes = [note_of(number, number, created="2026-05-03T14:00:00Z") for number in range(30)]
        notes[12]["created"] = "2999-01-01T00:00:00Z"  # by a clock that is ahead
        self.write(notes)
        first, self.server = self.server, self.enterContext(Server())
        self.write(notes)
        servers = itertools.cycle([first, self.server])

        for query in QUERIES:
            pages = []
            for page in self.pages(query):
                pages.append(page)
                self.server = next(servers)
            self.assertEqual(ids(pages), ids([self.search({**query, "limit": 30})]))
            self.server = next(servers)

    def test_deleting_each_page_ends_at_the_limit_with_a_warning(self) -> None:
        self.write([note_of(number, tags={"page": number // 300}) for number in range(1200)])
        pages = []
        for number, page in enumerate(self.pages({"limit": 300})):
            pages.append(page)
            self.server.ask("DELETE", f"/v1/memories?tag.page={3 - number}")
        self.assertEqual(ids(pages), [str(number) for number in range(1199, 199, -1)])
        self.assertIn("a search returns at most 1000 hits", pages[-1]["warnings"][0])

    def test_each_page_warns_of_unknown_notes_and_quotes_no_deleted_one(self) -> None:
        self.write([note_of(number, tags={"area": "5"}) for number in range(30)])
        self.write([note_of(name, tags={"area": name}) for name in ("secret", "vague")])
        pages = self.pages({"query": "hail", "tags": {"area": {"gte": 1}}})
        for page in next(pages), next(pages):
            self.assertRegex(page["warnings"][0], "can't be evaluated for 2 memories.*secret")

        self.server.ask("DELETE", "/v1/memories/secret")
        self.assertRegex(next(pages)["warnings"][0], "can't be evaluated for 1 memory.*vague")

    def test_the_last_page_warns_of_the_limit(self) -> None:
        self.write([note_of(number, number) for number in range(1001)])
        pages = list(self.pages({"query": "hail", "limit": 250}))
        self.assertEqual(len(set(ids(pages))), 1000)
        self.assertEqual(["warnings" in page for page in pages], [False, False, False, True])
        self.assertIn("a search returns at most 1000 hits", pages[-1]["warnings"][0])
        self.assertEqual(self.search({"query": "hail", "offset": 990})["warnings"], pages[-1]["warnings"])
        self.assertIn("A search returns at most 1000", list(self.pages({"limit": 100}, self.recall))[-1]["hint"])

        self.server.ask("DELETE", "/v1/memories/0")
        self.assertNotIn("warnings", self.search({"query": "hail", "offset": 990}))


if __name__ == "__main__":
    unittest.main(verbosity=2)
