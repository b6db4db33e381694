"""The server keeps within its memory, with many spaces and with large searches. bench/spaces.sh measures that."""
import base64
import json
import re
import struct
import unittest
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness import Server

MIB = 1 << 20
BUDGET_MIB = 64
DIMENSIONS = 4096
VECTORS = [base64.b64encode(struct.pack(f"<{DIMENSIONS}f", *(i == number for i in range(DIMENSIONS)))).decode()
           for number in range(50)]


class Budget(unittest.TestCase):
    def setUp(self) -> None:
        self.server = self.enterContext(Server("--memory-mib", str(BUDGET_MIB)))

    def load(self, space: str, notes: list[dict[str, Any]]) -> None:
        answer = self.server.ask("POST", f"/v1/memories?space={space}", "\n".join(map(json.dumps, notes)).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertEqual(answer.status, 200, answer)

    def search(self, space: str, **query: Any) -> Any:
        answer = self.server.ask("POST", f"/v1/search?space={space}", query)
        self.assertEqual(answer.status, 200, answer)
        return answer.json

    def metric(self, name: str) -> int:
        return int(re.findall(rf"(?m)^memories_{name} (\d+)$", self.server.ask("GET", "/metrics").body.decode())[0])

    def test_the_longest_unused_indexes_go_and_come_back(self) -> None:
        def best(space: int, **query: Any) -> list[str]:
            return [hit["id"] for hit in self.search(f"user{space}", limit=1, **query)["memories"]]

        self.assertEqual(self.metric("memory_budget_bytes"), BUDGET_MIB * MIB)
        for space in range(90):
            self.load(f"user{space}", [{"id": f"{space}.{number}", "text": "Hail", "vector": vector}
                                       for number, vector in enumerate(VECTORS)])
            self.assertEqual(best(space, vector=VECTORS[7]), [f"{space}.7"])
            best(0)
        self.assertLessEqual(self.metric("index_memory_bytes"), BUDGET_MIB * MIB // 4)

        evictions = self.metric("index_evictions_total")
        self.assertGreater(evictions, 0)
        best(0)
        self.assertEqual(self.metric("index_evictions_total"), evictions)

        self.server.ask("DELETE", "/v1/memories/1.7?space=user1")
        self.load("user1", [{"id": "new", "text": "Frost"}])
        self.assertEqual(best(1, query="frost"), ["new"])
        self.assertEqual(best(1, vector=VECTORS[7]), ["1.49"])
        self.assertEqual(best(2, vector=VECTORS[7]), ["2.7"])
        self.assertGreater(self.metric("index_evictions_total"), evictions)

    def test_a_query_of_many_words_in_many_notes_is_shortened(self) -> None:
        """The words are rare enough to have lists of their notes."""
        words = [str(number) for number in range(10000, 30000)]
        self.load("large", [{"id": str(number), "text": " ".join(words[number % 40::40])} for number in range(2400)])
        query = " ".join(words)

        with ThreadPoolExecutor(4) as pool:
            answers = list(pool.map(lambda _: self.search("large", query=query), range(4)))
        for answer in answers:
            self.assertEqual(len(answer["memories"]), 10)
            self.assertRegex(answer["warnings"][0], r"only the first \d+ bytes of the query")
        self.assertNotIn("warnings", self.search("large", query=query[:6000]))

        cursor = self.search("large", query=query, cursor="start")["next_cursor"]
        self.assertIn("bytes of the query", self.search("large", query=query, cursor=cursor)["warnings"][0])

        required = {"query": f'"10000" {query}', "require_phrases": True}
        refusal = self.server.ask("POST", "/v1/search?space=large", required)
        self.assertEqual((refusal.status, refusal.json["error"]["code"]), (413, "too_large"), refusal)

    def test_a_page_of_large_notes_ends_early(self) -> None:
        self.load("large", [{"id": str(number), "text": "Hail" + " " * 60000} for number in range(100)])
        for member, start in ("offset", 0), ("cursor", "start"):
            first = self.search("large", query="hail", limit=100, **{member: start})
            self.assertIn("this page has fewer hits than the limit", first["warnings"][0])

            second = self.search("large", query="hail", limit=100, **{member: first[f"next_{member}"]})
            self.assertCountEqual([hit["id"] for hit in first["memories"] + second["memories"]], map(str, range(100)))


if __name__ == "__main__":
    unittest.main(verbosity=2)
