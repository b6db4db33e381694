"""OGC API Features, request by request."""
import unittest
import urllib.parse

import harness

ITEMS = "/ogc/collections/memories/items"
NOTES = [
    {"id": "a", "text": "bare"},
    {"id": "b/ü &?", "text": "point", "place": {"type": "Point", "coordinates": [15.1, 48.6]},
     "time": "2026-05-03T16:00:00+02:00"},
    {"id": "c", "text": "line", "place": {"type": "LineString", "coordinates": [[10, 40], [20, 41]]},
     "time": "2026-06-01/..", "tags": {"parcel": "17", "text": "a tag"}},
]
server = harness.Server(tokens={"reader": ("read", "farm"), "stranger": ("read", "empty")})


def setUpModule():
    unittest.enterModuleContext(server)
    assert server.ask("POST", "/v1/memories?space=farm", {"memories": NOTES}).status < 300


def get(path, token="reader"):
    return server.ask("GET", path, token=token)


def links(document, relation):
    return [link for link in document["links"] if link["rel"] == relation]


def ids(document):
    return [feature["id"] for feature in document["features"]]


class Features(unittest.TestCase):
    def follow(self, link, token="reader"):
        self.assertTrue(link["href"].startswith(server.url + "/"), link)
        answer = server.ask("GET", link["href"].removeprefix(server.url), token=token, headers={"Accept": link["type"]})
        self.assertEqual((answer.status, answer.headers["Content-Type"]), (200, link["type"]), link)
        return answer.json

    def test_links_lead_from_the_landing_page_to_all_notes_and_keep_the_space(self):
        for path, token in ("/ogc", "reader"), ("/ogc/?f=json", "reader"), ("/ogc?space=farm", harness.TOKEN):
            landing = get(path, token).json
            reached = {link["rel"]: self.follow(link, token) for link in landing["links"]}
            self.assertEqual(set(reached), {"self", "service-desc", "conformance", "data"})
            self.assertEqual({name.rsplit("/", 1)[1] for name in reached["conformance"]["conformsTo"]},
                             {"core", "geojson", "oas30"})
            collection, = reached["data"]["collections"]
            reached = {link["rel"]: self.follow(link, token) for link in collection["links"]}
            self.assertEqual(reached["self"], collection)
            self.assertEqual(ids(reached["items"]), [note["id"] for note in NOTES])

    def test_the_extent_is_that_of_the_space(self):
        extent = get("/ogc/collections/memories").json["extent"]
        for found, exact in zip(*extent["spatial"]["bbox"], (10, 40, 20, 48.6), strict=True):
            self.assertAlmostEqual(found, exact, places=4)
        self.assertEqual(extent["temporal"]["interval"], [["2026-05-03T14:00:00Z", None]])
        self.assertEqual(get("/ogc/collections/memories", "stranger").json["extent"], {})
        self.assertEqual(ids(get(ITEMS, "stranger").json), [])

    def test_an_extent_beyond_the_years_of_rfc_3339_is_open(self):
        for id, time in ("a", "0000-01-01T00:00:00+01:00"), ("z", "9999-12-31T23:59:59-05:00"):
            server.ask("PUT", f"/v1/memories/{id}?space=ages", {"text": "", "time": time})
        extent = get("/ogc/collections/memories?space=ages", harness.TOKEN).json["extent"]
        self.assertEqual(extent["temporal"]["interval"], [[None, None]])

    def test_pages_keep_their_filter_and_all_features_have_the_fields_of_the_schema(self):
        fields = ["id", *get("/ogc/collections/memories/schema").json["properties"]["properties"]["properties"]]
        self.assertEqual(fields, ["id", "text", "time", "revision", "created", "updated", "parcel", "tag.text"])
        for query, expected in ("", NOTES), ("&bbox=0,0,30,60", NOTES[1:]):
            pages = [get(f"{ITEMS}?limit=1{query}").json]
            self.assertEqual(pages[0]["numberMatched"], len(expected))
            while following := links(pages[-1], "next"):
                pages.append(self.follow(*following))
            self.assertEqual([ids(page) for page in pages], [[note["id"]] for note in expected])
            for page in pages:
                self.assertEqual(page["numberReturned"], 1)
                self.assertEqual(list(page["features"][0]["properties"]), fields)

    def test_many_empty_fields_end_a_page_early_and_no_note_is_lost(self):
        notes = [{"id": f"{number:03}", "text": "", "tags": {f"{number:0200}": "x"}} for number in range(260)]
        for first in range(0, len(notes), 100):
            server.ask("POST", "/v1/memories?space=wide", {"memories": notes[first:first + 100]})
        pages = [get(f"{ITEMS}?space=wide&limit=1000", harness.TOKEN).json]
        while following := links(pages[-1], "next"):
            pages.append(self.follow(*following, harness.TOKEN))
        self.assertGreater(len(pages), 1)
        self.assertEqual(pages[0]["numberMatched"], len(notes))
        self.assertEqual([id for page in pages for id in ids(page)], [note["id"] for note in notes])
        self.assertEqual({len(feature["properties"]) for page in pages for feature in page["features"]}, {6 + 250})

    def test_filters(self):
        for query, expected in (("bbox=14,40,16,41", ["c"]), ("bbox=10,40.9,11,41", []), ("tag.parcel=17", ["c"]),
                                ("datetime=2030-01-01T00:00:00Z", ["c"]), ("datetime=../2026-05-31", ["b/ü &?"])):
            page = get(f"{ITEMS}?{query}").json
            self.assertEqual((ids(page), page["numberMatched"]), (expected, len(expected)), query)

    def test_a_limit_that_is_too_large_is_no_error(self):
        self.assertEqual(len(ids(get(f"{ITEMS}?limit=1000000").json)), len(NOTES))

    def test_one_feature_is_as_in_the_list(self):
        for note, listed in zip(NOTES, get(ITEMS).json["features"], strict=True):
            feature = get(f"{ITEMS}/{urllib.parse.quote(note['id'], safe='')}").json
            self.assertEqual(self.follow(*links(feature, "self")), feature)
            self.assertEqual(self.follow(*links(feature, "collection"))["id"], "memories")
            del feature["links"]
            self.assertEqual(feature, listed)
            self.assertEqual((feature["geometry"], feature["properties"]["text"]), (note.get("place"), note["text"]))

    def test_refusals(self):
        for path, parameter in ((ITEMS + "?bbox=1,2,3", "bbox"), (ITEMS + "?datetime=soon", "datetime"),
                                (ITEMS + "?limit=0", "limit"), (ITEMS + "?crs=x", "crs"), (ITEMS + "?f=html", "f"),
                                (ITEMS + "/a?limit=1", "limit"), ("/ogc?colour=red", "colour")):
            answer = get(path)
            self.assertEqual((answer.status, answer.json["error"]["param"]), (400, parameter), path)
        for path in ITEMS + "/z", ITEMS + "x", "/ogc/collections/memo", "/ogc/collections/other/items":
            answer = get(path)
            self.assertEqual((answer.status, answer.json["error"]["code"]), (404, "not_found"), path)
        for path in "/ogc", "/ogc/collections", ITEMS, ITEMS + "/a":
            self.assertEqual(get(path, None).status, 401)
        self.assertEqual(get(ITEMS + "/a", "stranger").status, 404)


if __name__ == "__main__":
    unittest.main()
