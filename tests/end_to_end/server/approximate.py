"""Approximate search beside the exact one, with queries that are not stored."""
import json
import random
import unittest

from harness import Server, wait_until

FILTERS = [
    {"bbox": [172, 2, 177, 7]},
    {"bbox": [178, 0, -178, 10]},
    {"bbox": [172, 2, 177, 7], "tags": {"half": "0"}},
    {"bbox": [170, 0, 180, 10], "tags": {"few": "0"}},
    {"datetime": "2026-05-03"},
    {"datetime": "2026-05-03T10:00:00Z/2026-05-04T12:00:00Z", "not": {"tags": {"half": "0"}}},
    {"datetime": "2026-05-02/2026-05-04", "bbox": [170, 0, 180, 6]},
]


class Approximate(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(Server())
        self.random = random.Random(1)

    def vector(self):
        """As with real models, it has far fewer degrees of freedom than numbers."""
        return [round(self.random.gauss(0, 30)) for _ in range(32)] * 12

    def note(self, number):
        """A diagonal line may miss a box that its bounds meet, and a time's day depends on its zone."""
        x, y = self.random.choice([170, -180]) + self.random.uniform(0, 8), self.random.uniform(0, 8)
        places = [{"type": "Point", "coordinates": [x, y]},
                  {"type": "LineString", "coordinates": [[x, y], [x + 2, y + 2]]}]
        day = f"2026-05-0{self.random.randint(1, 6)}"
        times = [day, f"{day}T23:00:00-08:00", f"{day}T01:00:00+09:00", f"{day}T11:00:00Z"]
        facets = {"place": self.random.choice(places), "time": self.random.choice(times)} if number % 9 else {}
        return {"id": str(number), "text": "", "vector": self.vector(),
                "tags": {"half": str(number % 2), "few": str(number % 50)}, **facets}

    def load(self, notes):
        answer = self.server.ask("POST", "/v1/memories", "\n".join(map(json.dumps, notes)).encode(),
                                 headers={"Content-Type": "application/x-ndjson"})
        self.assertLess(answer.status, 300, answer)
        wait_until(lambda: "exact" in self.search({"vector": [1] * 384, "exact": False})
                   and b"\nmemories_index_pending_tasks 0" in self.server.ask("GET", "/metrics").body, "the clusters")

    def search(self, query):
        answer = self.server.ask("POST", "/v1/search", query)
        self.assertEqual(answer.status, 200, answer)
        return answer.json

    def recall(self, conditions, queries):
        found = 0
        for _ in range(queries):
            query = {"vector": self.vector(), **conditions}
            exact = self.search({**query, "limit": 60})["memories"]
            hits = self.search({**query, "exact": False})["memories"]
            self.assertLessEqual({(hit["id"], hit["score"]) for hit in hits},
                                 {(hit["id"], hit["score"]) for hit in exact})
            found += sum(hit["score"] >= exact[9]["score"] for hit in hits)
        return found / (10 * queries)

    def test_filters_stay_exact(self):
        self.load(map(self.note, range(5000)))
        self.assertEqual(self.server.ask("DELETE", "/v1/memories?tag.few=2").status, 200)
        for conditions in FILTERS:
            with self.subTest(conditions):
                self.assertGreaterEqual(self.recall(conditions, 30), 0.98)

    def test_copies(self):
        self.load([{"text": "", "vector": self.vector()} for _ in range(700)] * 12)
        self.assertGreaterEqual(self.recall({}, 200), 0.99)


if __name__ == "__main__":
    unittest.main()
