"""Notes as a client stores, lists, finds, imports and exports them (docs/server/api.md)."""
import base64
import contextlib
import csv
import datetime
import io
import json
import math
import os
import random
import re
import shutil
import struct
import subprocess
import tempfile
import unittest
import unittest.mock
from urllib.parse import quote

from harness import Server, without_times

try:
    from osgeo import ogr
except ImportError:
    ogr = None

LINES, GEOJSON = "application/x-ndjson", "application/geo+json"
VECTOR_DATA = os.path.join(os.environ.get("MEMORIES_SHARED_DIR", ""), "specs/server/vector")
HAIL = {"text": "Hail; a third of the maize is down", "place": {"type": "Point", "coordinates": [15.1, 48.66]},
        "time": "2026-05-03T14:00:00Z", "tags": {"parcel": "17"}}


def as_lines(notes):
    return "".join(json.dumps(note, ensure_ascii=False) + "\n" for note in notes).encode()


def as_float32(numbers):
    return struct.pack(f"<{len(numbers)}f", *numbers)


class Case(unittest.TestCase):
    """All tests of a class share a server, and each has a space of its own."""

    @classmethod
    def setUpClass(cls):
        stack = contextlib.ExitStack()
        cls.addClassCleanup(stack.close)
        cls.server = stack.enter_context(Server())

    def setUp(self):
        self.space = self._testMethodName[:50]
        self.random = random.Random(1)

    def ask(self, status, method, path, body=None, headers=None):
        answer = self.server.ask(method, f"{path}{'&' if '?' in path else '?'}space={self.space}", body,
                                 headers=headers)
        self.assertEqual(answer.status, status, answer)
        return answer

    def assert_refused(self, param, words, *request, status=400):
        error = self.ask(status, *request).json["error"]
        self.assertEqual(error["param"], param, error)
        self.assertIn(words, error["message"])

    def load(self, body, content_type=LINES):
        return self.ask(200, "POST", "/v1/memories", body, {"Content-Type": content_type}).json

    def export(self, query=""):
        """The notes without their revisions and times of writing."""
        notes = map(json.loads, self.ask(200, "GET", f"/v1/memories?f=jsonl&{query}").body.splitlines())
        return [{name: value for name, value in note.items() if name != "revision"} for note in without_times([*notes])]

    def ids(self, query=""):
        return [note["id"] for note in self.export(query)]

    def in_box(self, box):
        return self.export("bbox=" + ",".join(map(str, box)))


class Edits(Case):
    PATH = "/v1/memories/hail"

    def patched(self, patch):
        receipt = self.ask(200, "PATCH", self.PATH, patch)
        got = self.ask(200, "GET", self.PATH)
        self.assertEqual(receipt.headers["ETag"], got.headers["ETag"])
        return {name: value for name, value in got.json.items() if name not in ("id", "revision", "created", "updated")}

    def test_a_patch_keeps_the_rest(self):
        note = {**HAIL, "vector": [0.5, 2], "model": "m"}
        self.ask(201, "PUT", self.PATH, note)
        for patch, change in (
                ({"tags": {"größe": 3}}, {"tags": {"größe": "3", "parcel": "17"}}),
                ({"tags": {"größe": None, "other": None}, "text": HAIL["text"]}, {"tags": {"parcel": "17"}}),
                ({"place": {"coordinates": [1, 2]}}, {"place": {"type": "Point", "coordinates": [1, 2]}}),
                ({"text": "Sleet", "vector": [1, 1]}, {"text": "Sleet", "vector": [1, 1]}),
                ({"text": "Rain"}, {"text": "Rain", "vector": None, "model": None}),
                ({"id": "hail", "place": None, "tags": None}, {"place": None, "tags": None})):
            note = {name: value for name, value in {**note, **change}.items() if value is not None}
            self.assertEqual(self.patched(patch), note)

    def test_tags_are_merged_as_in_appendix_a_of_rfc_7396(self):
        for tags, patch, result in (({"a": "b"}, {"a": "c"}, {"a": "c"}), ({"a": "b"}, {"a": None}, {}),
                                    ({"a": "b"}, {"b": "c"}, {"a": "b", "b": "c"}),
                                    ({"a": "b", "b": "c"}, {"a": None}, {"b": "c"}),
                                    ({"a": ["b"]}, {"a": "c"}, {"a": "c"}), ({"a": "c"}, {"a": ["b"]}, {"a": ["b"]}),
                                    ({"a": ["a", "b"]}, {"a": ["c", "d"]}, {"a": ["c", "d"]}),
                                    ({}, {"a": "b", "c": None}, {"a": "b"})):
            with self.subTest(tags=tags, patch=patch):
                self.load(as_lines([{"id": "hail", "text": "x", "tags": tags}]))
                self.assertEqual(self.patched({"tags": patch}).get("tags", {}), result)

    def test_patches_that_change_nothing(self):
        self.ask(404, "PATCH", self.PATH, HAIL)
        self.ask(412, "PATCH", self.PATH, HAIL, {"If-Match": "*"})
        revision = self.ask(201, "PUT", self.PATH, HAIL).json["revision"]
        before = self.ask(200, "GET", self.PATH).json
        for patch in {}, HAIL, before:
            self.ask(200, "PATCH", self.PATH, patch, {"If-Match": f'"{revision}"'})
        self.ask(412, "PATCH", self.PATH, {"text": "x"}, {"If-Match": f'"{revision + 1}"'})
        self.ask(413, "PATCH", self.PATH, {"tags": {"long": "x" * 65500}})
        self.ask(415, "PATCH", self.PATH, b"[]", {"Content-Type": "application/json-patch+json"})
        for param, words, patch in (("text", "needs a text", {"text": None}), ("id", "can't be changed", {"id": "b"}),
                                    ("tag", "no field", {"tag": None}), (None, "an object", []), (None, "JSON", b""),
                                    ("text", "twice", b'{"text": "a", "text": "b"}')):
            self.assert_refused(param, words, "PATCH", self.PATH, patch)
        self.assertEqual(self.ask(200, "GET", self.PATH).json, before)

    def test_deleting_needs_a_filter(self):
        self.load(as_lines([{"id": "a", **HAIL}, {"id": "b", "text": "x", "tags": {"parcel": "17"}}]))
        for query in ("", "revision=1", "limit=1&tag.a=b", "parcel=17", "datetime=", "all=false", "all=true&tag.a=b",
                      "created=/", "updated=../..", "datetime=/&tag.parcel=17"):
            self.ask(400, "DELETE", "/v1/memories?" + query)
        self.ask(400, "DELETE", "/v1/memories?all=true", {"tags": {"parcel": "4"}})
        for query, count, left in (("tag.parcel=", 0, "ab"), ("tag.parcel=17&bbox=15,48,16,49", 1, "b"),
                                   ("all=true", 1, "")):
            self.assertEqual(self.ask(200, "DELETE", "/v1/memories?" + query).json["count"], count)
            self.assertEqual(self.ids(), list(left))

    def test_spaces_are_listed_as_far_as_the_token_reaches(self):
        with Server(tokens={"bob": ("read", "bob")}) as server:
            for path in "a?space=cy", "a?space=bob", "b?space=bob", "a?space=ann", "a?space=emptied":
                server.ask("PUT", "/v1/memories/" + path, HAIL)
            server.ask("DELETE", "/v1/memories?all=true&space=emptied")
            self.assertEqual(server.ask("DELETE", "/v1/memories?all=true", token="bob").status, 403)
            self.assertEqual(server.ask("PATCH", "/v1/memories/a", {}, "bob").status, 403)
            first = server.ask("GET", "/v1/spaces?limit=2").json
            self.assertEqual(first["spaces"], [{"name": "ann", "count": 1}, {"name": "bob", "count": 2}])
            last = server.ask("GET", first["links"][0]["href"]).json
            self.assertEqual((last["spaces"], last["links"]), ([{"name": "cy", "count": 1}], []))
            self.assertEqual(server.ask("GET", "/v1/spaces", token="bob").json["spaces"], first["spaces"][1:])


class Routes(Case):
    def test_life_of_a_note(self):
        path = "/v1/memories/hail"
        first = self.ask(201, "PUT", path, {**HAIL, "vector": [0.1, 2], "model": "m"}).json
        got = self.ask(200, "GET", f"{path}?revision={first['revision']}")
        self.assertEqual(without_times(got.json), {**HAIL, "vector": [0.1, 2], "model": "m", **first})
        self.assertEqual(got.headers["ETag"], f'"{first["revision"]}"')
        self.assertEqual(self.ask(304, "GET", path, None, {"If-None-Match": got.headers["ETag"]}).body, b"")
        second = self.ask(200, "PUT", path, got.json).json
        self.assertEqual(self.ask(200, "GET", path).json, {**got.json, **second, "updated": unittest.mock.ANY})
        self.assertEqual(self.ask(200, "DELETE", path).json,
                         {"id": "hail", "revision": second["revision"] + 1, "deleted": True})
        self.ask(404, "GET", path)
        self.ask(404, "DELETE", path)

    def test_conditions(self):
        path = "/v1/memories/a"
        self.ask(412, "PUT", path, HAIL, {"If-Match": "*"})
        tag = self.ask(201, "PUT", path, HAIL, {"If-None-Match": "*"}).headers["ETag"]
        self.ask(412, "PUT", path, HAIL, {"If-None-Match": "*"})
        revision = self.ask(200, "PUT", path, HAIL, {"If-Match": tag}).json["revision"]
        self.ask(412, "DELETE", path, None, {"If-Match": tag})
        for wrong in "0", "-1", "latest", '"1", "2"':
            self.assert_refused("If-Match", "a single revision", "PUT", path, HAIL, {"If-Match": wrong})
        self.ask(200, "DELETE", path, None, {"If-Match": str(revision)})

    def test_any_id_works_in_paths_and_links(self):
        ids = sorted(["a/b/", "a b+c", "100%", "%41", "?&#=", "Größe 😀", '"\\', "x" * 256], key=str.encode)
        for id in ids:
            self.assertEqual(self.ask(201, "PUT", "/v1/memories/" + quote(id, safe=""), HAIL).json["id"], id)
        listed, path = [], f"/v1/memories?limit=1&tag.parcel=17&space={self.space}"
        while path:
            page = self.server.ask("GET", path).json
            listed += [note["id"] for note in page["memories"]]
            path = page["links"] and page["links"][0]["href"].removeprefix(self.server.url)
        self.assertEqual(listed, ids)
        self.assert_refused("id", "256", "PUT", "/v1/memories/" + "x" * 257, HAIL)
        self.assert_refused("id", "differs from the id", "PUT", "/v1/memories/a", {**HAIL, "id": "b"})
        self.ask(400, "PUT", "/v1/memories/a%0Ab", HAIL)

    def test_several_are_stored_together_or_not_at_all(self):
        for param, words, notes in [("memories[1].time", "not a time", [HAIL, {"text": "", "time": "May"}]),
                                    ("memories[1].id", "same id", [{"id": 1, "text": ""}, {"id": "1", "text": ""}]),
                                    ("memories", LINES, [HAIL] * 101), ("memories", "1 to 100", [])]:
            self.assert_refused(param, words, "POST", "/v1/memories", {"memories": notes})
        self.assert_refused(None, "base64", "POST", "/v1/memories",
                            {"memories": [{"text": "", "vector": [1] * 4096}] * 50}, status=413)
        self.assertEqual(self.ids(), [])
        answer = self.ask(200, "POST", "/v1/memories", {"memories": [HAIL] * 100}).json
        self.assertEqual({note["revision"] for note in answer["memories"]}, {answer["revision"]})
        self.assertEqual(self.ids(), sorted(note["id"] for note in answer["memories"]))
        self.ask(200, "POST", "/v1/memories", self.ask(200, "GET", "/v1/memories").json)
        self.assertEqual(len(self.ids()), 100)

    def test_filters(self):
        self.load(as_lines([{**HAIL, "id": "a"}, {"id": "b", "text": "", "time": "1950-01-01/2026-05-02"},
                            {"id": "c", "text": "", "tags": {"parcel": 17, "ä b": "&"}}]))
        for query, ids in [("bbox=15,48,16,49", "a"), ("datetime=2026-05-03", "a"), ("datetime=../1960-01-01", "b"),
                           ("datetime=2026-05-03T01:00:00%2B02:00/..", "a"), ("tag.parcel=17", "ac"),
                           ("tag.parcel=17&tag.%C3%A4%20b=%26", "c"), ("after=a&limit=1", "b")]:
            self.assertEqual(self.ids(query), list(ids), query)
        for param, words, query in [("parcel", "tag.NAME", "parcel=17"),
                                    ("created", "twice", "created=2025&created=2026"),
                                    ("limit", "at least 1", "limit=0"), ("revision", "number", "revision=x"),
                                    ("bbox", "4 numbers", "bbox=1,2"), ("f", "jsonl", "f=xlsx"),
                                    ("datetime", "%2B", "datetime=2026-05-03T01:00:00+02:00")]:
            self.assert_refused(param, words, "GET", f"/v1/memories?{query}")

    def assert_found(self, ids, query, **members):
        """The store answers a listing, and the index a search."""
        self.assertEqual(self.ids(query), list(ids), query)
        hits = self.ask(200, "POST", "/v1/search", {**members, "limit": 1000}).json["memories"]
        self.assertEqual(sorted(hit["id"] for hit in hits), list(ids), members)

    def test_filters_of_lists_and_times_of_writing(self):
        self.load(as_lines([
            {"id": "a", "text": "", "tags": {"who": ["cy", "bo"]}, "created": "2001-01-31T23:00:00-02:00"},
            {"id": "b", "text": "", "tags": {"who": "bo"}, "updated": "2002-01-01T00:00:00Z"},
            {"id": "c", "text": "", "tags": {"who": ["cy"]}}]))
        for ids, values in ("ab", ["bo"]), ("ac", ["cy"]), ("a", ["bo", "cy"]), ("", ["bo", "di"]):
            self.assert_found(ids, "&".join("tag.who=" + value for value in values), tags={"who": values})
        for ids, name, time in (("a", "created", "2001-02"), ("ac", "created", "../.."), ("ab", "updated", "../2002"),
                                ("c", "updated", "2003/now")):
            self.assert_found(ids, f"{name}={time}", **{name: time})

    def test_a_day_is_that_of_the_writer(self):
        def moment(day):
            clock = f"T{self.random.randrange(24):02}:00:00{self.random.choice([-12, -7, 0, 2, 14]):+03}:00"
            return f"2024-05-{day:02}" + self.random.choice(["", clock, clock])

        def ends():
            day = self.random.randint(1, 9)
            first = moment(day)
            return first, self.random.choice([first, first, moment(day + 3)])

        def in_order(a, b):
            instant = datetime.datetime.fromisoformat
            return instant(a) <= instant(b) if "T" in a and "T" in b else a[:10] <= b[:10]

        times = {f"{number:03}": ends() for number in range(300)}
        self.load(as_lines({"id": id, "text": "", "time": "/".join(time)} for id, time in times.items()))
        for begin, end in (ends() for _ in range(60)):
            ids = [id for id, time in times.items() if in_order(time[0], end) and in_order(begin, time[1])]
            self.assert_found(ids, "datetime=" + quote(f"{begin}/{end}"), datetime=f"{begin}/{end}")

    def test_search(self):
        self.load(as_lines([{**HAIL, "id": "a", "vector": [1, 0]}, {"id": "b", "text": "Rain", "vector": [0, 1]}]))

        def search(**members):
            return self.ask(200, "POST", "/v1/search", members).json["memories"]

        [hit] = search(query="hail damage", bbox=[15, 48, 16, 49], datetime="2026-04-01/..", tags={"parcel": 17})
        self.assertEqual((hit["text"], hit["found_by"]), (HAIL["text"], ["text"]))
        self.assertEqual(search(query="hail", vector=[1, 0])[0]["found_by"], ["text", "vector"])
        nearest = search(vector=base64.b64encode(as_float32([0.1, 1])).decode(), limit=10 ** 30)
        self.assertEqual([note["id"] for note in nearest], ["b", "a"])
        for query in "", "\0", "\ud800", '" OR * NEAR(':
            search(query=query)
        self.ask(200, "PUT", "/v1/memories/a", hit)


class Files(Case):
    def test_out_and_in_again(self):
        notes = [{**HAIL, "id": f"{number:04}", "text": f"{number}\n\u2028ä" * 60, "model": "m",
                  "vector": [self.random.gauss(0, 1) for _ in range(16)]} for number in range(1100)]
        self.assertGreater(len(as_lines(notes)), 1 << 20)
        self.assertEqual(self.load(as_lines(notes))["count"], len(notes))
        exported = self.export()
        self.assertEqual(*[[{**note, "vector": as_float32(note["vector"])} for note in side]
                           for side in (exported, notes)])
        page = self.ask(200, "GET", "/v1/memories?limit=99999999999999999999").json
        self.assertEqual((len(page["memories"]), page["links"][0]["rel"]), (1000, "next"))
        for content_type in LINES, GEOJSON:
            answer = self.ask(200, "GET", "/v1/memories", None, {"Accept": content_type})
            self.assertEqual(answer.headers["Content-Type"], content_type)
            self.space += "2"
            self.load(answer.body, content_type)
            self.assertEqual(self.export(), exported)

    def test_a_wrong_last_line_changes_nothing(self):
        self.assert_refused("text", "line 301", "POST", "/v1/memories", as_lines([HAIL] * 300 + [{}]),
                            {"Content-Type": LINES})
        self.assertEqual(self.load(b"\n")["count"], 0)
        self.assertEqual(self.ask(200, "GET", "/v1/memories?f=geojson").json,
                         {"type": "FeatureCollection", "features": []})

    def test_the_later_of_two_wins(self):
        answer = self.load(as_lines({"id": number // 2 % 120, "text": str(number)} for number in range(480)))
        self.assertEqual(answer["count"], 120)
        self.assertRegex(answer["warnings"][0], r"^line \d+: a note has the same id .* 359 more")
        self.assertEqual({note["id"]: note["text"] for note in self.export()},
                         {str(id): str(241 + 2 * id) for id in range(120)})

    def test_large_notes_take_more_transactions(self):
        before = self.load(b"")["revision"]
        self.assertEqual(self.load(as_lines([{"text": "." * 60000}] * 20))["revision"], before + 2)

    def test_a_failure_half_way_says_how_many_are_stored(self):
        notes = [{"id": f"{number:04}", "text": "Hail " * 100} for number in range(1500)]
        with Server(wrapper=("prlimit", "--fsize=300000")) as self.server:
            error = self.ask(507, "POST", "/v1/memories", as_lines(notes), {"Content-Type": LINES}).json["error"]
            stored = int(re.match(r"the first (\d+) of 1500 notes are stored", error["message"]).group(1))
            self.assertGreater(stored, 0)
            self.assertEqual(self.export(), notes[:stored])

    def test_a_table_goes_in_and_out(self):
        table = "id;Notiz;time;parcel\r\n" + "".join(f"{id:03};=Dürr;3/5/2026 14:00;004\r\n" for id in range(250))
        self.assert_refused(None, "text/csv", "POST", "/v1/memories", table.encode())
        answer = self.ask(200, "POST", "/v1/memories?text=Notiz&dates=dmy&zone=+02:00", table.encode("cp1252"),
                          {"Content-Type": 'text/csv; charset="Windows-1252"'}).json
        self.assertEqual((answer["count"], answer.get("warnings")), (250, None))
        self.assertEqual(self.export()[0], {"id": "000", "text": "=Dürr", "time": "2026-05-03T14:00:00+02:00",
                                            "tags": {"parcel": "004"}})
        exported = self.ask(200, "GET", "/v1/memories?f=csv").body.decode("utf-8-sig")
        rows = csv.DictReader(io.StringIO(exported))
        self.assertEqual([(row["text"], row["parcel"]) for row in rows], [("'=Dürr", "004")] * 250)
        self.space += "2"
        self.load(exported.encode("utf-16"), "text/csv")
        again = self.ask(200, "GET", "/v1/memories", None, {"Accept": "text/csv"})
        self.assertEqual(again.body.decode("utf-8-sig"), exported)

    def test_a_list_as_gdal_writes_it(self):
        self.load(b'text,crops\nSown,"[ ""rye"", ""oats"" ]"\n', "text/csv")
        self.assertEqual(self.export()[0]["tags"], {"crops": ["rye", "oats"]})

    def test_an_array_may_be_larger_than_a_transaction(self):
        notes = [{"text": "." * 9000}] * 150
        self.assertEqual(self.load(json.dumps(notes).encode(), "application/json")["count"], 150)
        self.assert_refused(None, "1 MiB", "POST", "/v1/memories", json.dumps({"memories": notes}).encode(),
                            {"Content-Type": "application/json"}, status=413)

    def test_an_export_of_mem0(self):
        memory = {"id": "a", "memory": "Likes tea", "hash": "0f", "user_id": "ann", "categories": ["food"],
                  "agent_id": None, "metadata": {"user_id": 7, "from": {"app": 1}},
                  "created_at": "2024-07-01T12:00:00.250000-07:00", "updated_at": None}
        relation = {"source": "ann", "relationship": "likes", "target": "tea"}
        answer = self.ask(200, "POST", "/v1/memories", {"next": "?page=2", "results": [memory],
                                                        "relations": [relation]}).json
        self.assertIn("another page", answer["warnings"][0])
        self.assertEqual([note["text"] for note in self.export()], ["Likes tea", "ann likes tea"])
        note = json.loads(self.ask(200, "GET", "/v1/memories/a").body)
        self.assertEqual(note["created"], "2024-07-01T19:00:00.250000Z")
        self.assertEqual(note["tags"], {"user_id": "ann", "categories": ["food"], "metadata.user_id": "7",
                                        "from": '{"app": 1}'})

    def test_a_graph_of_the_reference_server(self):
        entities = [{"name": "Ann", "entityType": "person", "observations": ["Likes tea", "Rows"]},
                    {"name": "Acme", "entityType": "firm", "observations": []}]
        relation = {"from": "Ann", "to": "Acme", "relationType": "works_at"}
        self.load(as_lines([*({"type": "entity", **each} for each in entities), {"type": "relation", **relation}]))
        again = self.ask(200, "POST", "/v1/memories", {"entities": entities, "relations": [relation]}).json
        self.assertEqual((again["count"], len(self.export())), (4, 4))
        ann = {"entity": "Ann", "entityType": "person"}
        self.assertEqual({note["text"]: note["tags"] for note in self.export()},
                         {"Ann: Likes tea": ann, "Ann: Rows": ann,
                          "Acme: firm": {"entity": "Acme", "entityType": "firm"},
                          "Ann works_at Acme": {"entity": ["Ann", "Acme"], "relation": "works_at"}})

    def test_no_feature_lacks_its_text_silently(self):
        properties = {"Text": "a", "note": "-"}, {"description": "b"}, {"name": "c"}, {"text": "", "note": "d"}
        body = as_lines({"type": "Feature", "id": id, "properties": each} for id, each in enumerate(properties))
        self.assertRegex(self.load(body, GEOJSON)["warnings"][1], "^line 3: a feature has no text.* 1 more")
        self.assertEqual([note["text"] for note in self.export()], ["a", "b", "", ""])
        self.ask(200, "POST", "/v1/memories?text=name", body, {"Content-Type": GEOJSON})
        self.assertEqual([note["text"] for note in self.export()], ["", "", "c", ""])

    def test_as_windows_saves_it(self):
        text = '{"id": "a", "text": "ä😀"}\r\n\r\n{"id": "b", "text": ""}'
        for encoding in "utf-8-sig", "utf-16":
            self.space += "2"
            self.load(text.encode(encoding), "Application/JSONL; charset=" + encoding)
            self.assertEqual(self.export(), [{"id": "a", "text": "ä😀"}, {"id": "b", "text": ""}])
            self.load("id,text\na,Müller".encode(encoding), "text/csv; charset=ISO-8859-1")
            self.assertEqual(self.export()[0]["text"], "Müller")
        self.assert_refused(None, "not UTF-8", "POST", "/v1/memories", text.encode("cp1252", "ignore"),
                            {"Content-Type": LINES})


def wrapped(coordinates, beyond=180):
    """Moves the longitudes that are greater than `beyond` to the west, once around the Earth."""
    if isinstance(coordinates[0], list):
        return [wrapped(part, beyond) for part in coordinates]
    return [coordinates[0] - 360 if coordinates[0] > beyond else coordinates[0], coordinates[1]]


def rectangle(west, south, east, north):
    corners = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    return ogr.CreateGeometryFromJson(json.dumps({"type": "Polygon", "coordinates": [corners]}))


def cut_at_180(shape):
    geometries = []
    for west, beyond in (0, 180), (180, 0):
        part = shape.Intersection(rectangle(west, -90, west + 180, 90))
        if not part.IsEmpty():
            geometry = json.loads(part.ExportToJson())
            geometries.append({**geometry, "coordinates": wrapped(geometry["coordinates"], beyond)})
    return {"type": "GeometryCollection", "geometries": geometries}


class Shapes(Case):
    def ogr2ogr(self, source, *options, name="out.geojson"):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        subprocess.run(["ogr2ogr", *options, os.path.join(directory.name, name), source], check=True)
        return os.path.join(directory.name, name)

    def converted(self, source, *options):
        with open(self.ogr2ogr(source, *options), "rb") as file:
            return file.read()

    @unittest.skipUnless(shutil.which("ogr2ogr"), "needs gdal-bin")
    def test_by_way_of_a_geopackage(self):
        notes = [{**HAIL, "id": "a"}, {"id": "b", "text": "Rain", "time": "2026-05-04T01:00:00+02:00"}]
        self.load(as_lines(notes))
        with tempfile.NamedTemporaryFile(suffix=".geojson", buffering=0) as file:
            file.write(self.ask(200, "GET", "/v1/memories?f=geojson").body)
            body = self.converted(self.ogr2ogr(file.name, "-oo", "DATE_AS_STRING=YES", name="notes.gpkg"))
        self.space += "2"
        self.load(body, GEOJSON)
        self.assertEqual(self.export(), notes)

    @unittest.skipUnless(shutil.which("ogr2ogr") and os.path.isdir(VECTOR_DATA), "needs gdal-bin, MEMORIES_SHARED_DIR")
    def test_countries_cities_and_addresses(self):
        with open(os.path.join(VECTOR_DATA, "expected.json")) as file:
            cases = json.load(file)
        for self.space in sorted({case["file"] for case in cases}):
            source = os.path.join(VECTOR_DATA, self.space)
            if "28992" in source:
                self.assert_refused("crs", "ogr2ogr", "POST", "/v1/memories", self.converted(source),
                                    {"Content-Type": GEOJSON})
            self.load(self.converted(source, "-t_srs", "EPSG:4326"), GEOJSON)
        for case in cases:
            self.space = case["file"]
            values = [{**note, **note["tags"]}[case["field"]] for note in self.in_box(case["bbox"])]
            self.assertEqual(sorted(values), sorted(case["values"]), case["bbox"])

    def random_ring(self, x, y, nearest, farthest):
        angles = [(corner + self.random.random() / 2) * math.tau / 7 for corner in range(7)]
        radii = [self.random.uniform(nearest, farthest) for _ in angles]
        ring = [[x + radius * math.cos(angle), y + radius * math.sin(angle)] for angle, radius in zip(angles, radii)]
        return ring + ring[:1]

    def random_shape(self):
        x, y = self.random.uniform(150, 210), self.random.uniform(-30, 30)
        outer, hole = self.random_ring(x, y, 12, 25), self.random_ring(x, y, 4, 9)
        return self.random.choice([{"type": "Polygon", "coordinates": [outer, hole]},
                                   {"type": "MultiPolygon", "coordinates": [[hole], [self.random_ring(x, 60, 1, 9)]]},
                                   {"type": "LineString", "coordinates": outer[:5]},
                                   {"type": "MultiPoint", "coordinates": hole}])

    @unittest.skipUnless(ogr, "needs python3-gdal")
    def test_random_shapes_agree_with_geos(self):
        """GEOS gets a plane that goes on beyond 180. The server gets each shape uncut, and cut by GEOS."""
        places = [self.random_shape() for _ in range(100)]
        shapes = [ogr.CreateGeometryFromJson(json.dumps(place)) for place in places]
        self.load(as_lines({"id": f"uncut {number}", "text": "",
                            "place": {**place, "coordinates": wrapped(place["coordinates"])}}
                           for number, place in enumerate(places)))
        self.load(as_lines({"id": f"cut {number}", "text": "", "place": cut_at_180(shape)}
                           for number, shape in enumerate(shapes)))
        for _ in range(150):
            x, y, size = self.random.uniform(150, 205), self.random.uniform(-40, 65), 10 ** self.random.uniform(-1, 1.3)
            box = rectangle(x, y, x + size, y + size)
            expected = {f"{form} {number}" for number, shape in enumerate(shapes) if shape.Intersects(box)
                        for form in ("cut", "uncut")}
            found = self.in_box(wrapped([x, y]) + wrapped([x + size, y + size]))
            self.assertEqual({note["id"] for note in found}, expected, (x, y, size))


if __name__ == "__main__":
    unittest.main(verbosity=2)
