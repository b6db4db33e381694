"""Export and import with space=*."""
import json
import unittest
from typing import Any

from harness import Server

LINES = {"Content-Type": "application/x-ndjson"}
ALL = "/v1/memories?f=jsonl&space=*"
source = Server(tokens={"of-ann": ("write", "ann")})


def lines(notes: list[dict[str, Any]]) -> bytes:
    return "\n".join(map(json.dumps, notes)).encode()


def export(server: Server, path: str = ALL) -> list[dict[str, Any]]:
    answer = server.ask("GET", path)
    assert answer.status == 200, answer
    return [{**json.loads(line), "revision": 0} for line in answer.body.splitlines()]


def setUpModule() -> None:
    unittest.enterModuleContext(source)
    for space, count in ("ann", 450), ("bob", 1), ("default", 2), ("zoe", 200):
        notes = [{"id": f"n{number}", "text": f"{space} {number}", "vector": [0.5, number], "model": "m",
                  "time": "2026-05-03", "tags": {"of": space, "list": ["a", "b"]}} for number in range(count)]
        assert source.ask("POST", f"/v1/memories?space={space}", lines(notes), headers=LINES).status == 200


class AllSpaces(unittest.TestCase):
    def test_the_same_notes_arrive(self) -> None:
        file = source.ask("GET", ALL).body
        with Server() as target:
            first = target.ask("POST", "/v1/memories?space=*", file, headers=LINES).json
            self.assertEqual((first["new"], first.get("warnings")), (653, None))
            self.assertEqual(export(target), export(source))
            self.assertEqual(target.ask("GET", "/v1/spaces").json["spaces"],
                             source.ask("GET", "/v1/spaces").json["spaces"])

            target.ask("PUT", "/v1/memories/n0?space=zoe", {"text": "changed"})
            again = target.ask("POST", "/v1/memories?space=*&existing=keep", file, headers=LINES).json
            self.assertEqual((again["same"], again["kept"]), (652, 1))

    def test_filters_and_limits_span_the_spaces(self) -> None:
        self.assertEqual({note["space"] for note in export(source, ALL + "&tag.of=zoe")}, {"zoe"})
        self.assertEqual(len(export(source, ALL + "&tag.of=zoe")), 200)
        self.assertEqual([note["space"] for note in export(source, ALL + "&limit=452")[-3:]], ["ann", "bob", "default"])
        self.assertEqual(export(source, ALL + "&tag.of=nobody"), [])

    def test_an_export_says_what_it_lacks(self) -> None:
        for form in "jsonl", "geojson", "csv":
            headers = source.ask("GET", f"/v1/memories?f={form}").headers
            self.assertEqual(headers["Memories-Spaces"], "default")
            self.assertIn("space=*", headers["Memories-Warning"])
        self.assertNotIn("space", export(source, "/v1/memories?f=jsonl")[0])

        self.assertNotIn("Memories-Warning", source.ask("GET", ALL).headers)
        self.assertNotIn("Memories-Warning", source.ask("GET", "/v1/memories?f=jsonl", token="of-ann").headers)
        with Server() as other:
            self.assertEqual(export(other), [])
            other.ask("PUT", "/v1/memories/a", {"text": "Hail"})
            self.assertNotIn("Memories-Warning", other.ask("GET", "/v1/memories?f=jsonl").headers)

    def test_a_token_of_one_space_is_refused(self) -> None:
        self.assertEqual(source.ask("GET", ALL, token="of-ann").status, 403)
        note = lines([{"space": "bob", "text": "Hail"}])
        self.assertEqual(source.ask("POST", "/v1/memories?space=*", note, "of-ann", LINES).status, 403)
        self.assertEqual(source.ask("POST", "/v1/memories", note, "of-ann", LINES).status, 400)

    def test_other_uses_are_refused(self) -> None:
        for method, path in [("GET", "/v1/memories?space=*"), ("GET", "/v1/memories?f=csv&space=*"),
                             ("GET", ALL + "&after=n1"), ("GET", "/v1/memories/n0?space=*"),
                             ("DELETE", "/v1/memories?all=true&space=*")]:
            self.assertEqual(source.ask(method, path).json["error"]["param"], "space", path)

    def test_a_wrong_file_changes_nothing(self) -> None:
        good = {"space": "new", "text": "Hail"}
        before = export(source)
        for query, last, advice in [("", good, "space=*"), ("?space=*", {"text": "Hail"}, "line 2"),
                                    ("?space=*", {**good, "space": "a/b"}, "line 2"),
                                    ("?space=*", {"memory": "Hail"}, "line 2")]:
            answer = source.ask("POST", "/v1/memories" + query, lines([good, last]), headers=LINES)
            self.assertIn(advice, answer.json["error"]["message"])
        self.assertEqual(export(source), before)


if __name__ == "__main__":
    unittest.main()
