"""GDAL and OWSLib read all of 2,500 notes through the gateway, with its usual limits."""
import json
import os
import unittest
import unittest.mock

from client_tools import HERE, Gateway, run

COUNT = 2500
BOX = (10.05, 40.05, 13.05, 44.05)
LATE = {"text": "late", "time": "2026-05-01/2026-05-09", "tags": {"day": "some", "late": "yes", "km/h": "7"}}
server = Gateway(tokens={"reader": ("read", "default"), "instants": ("read", "instants")})


def note(number):
    """The last one has a period for an instant, a word for a date, and a tag that no other has."""
    point = [10 + number % 50 / 10, 40 + number // 50 / 10]
    return {"id": f"note-{number:04}", "text": f'Note "{number}" ü', "place": {"type": "Point", "coordinates": point},
            "time": "2026-05-03T14:00:00Z", "tags": {"day": "2026-05-03"}, **(LATE if number == COUNT - 1 else {})}


def is_in_box(point):
    return BOX[0] <= point[0] <= BOX[2] and BOX[1] <= point[1] <= BOX[3]


NOTES = [note(number) for number in range(COUNT)]
ALL = [note["id"] for note in NOTES]
IN_BOX = [note["id"] for note in NOTES if is_in_box(note["place"]["coordinates"])]


def setUpModule():
    unittest.enterModuleContext(server)
    lines = "\n".join(map(json.dumps, NOTES)).encode()
    answer = server.ask("POST", "/v1/memories", lines, headers={"Content-Type": "application/x-ndjson"})
    assert answer.json["count"] == COUNT, answer


class GDAL(unittest.TestCase):
    def gdal(self, *command, token="reader"):
        """GDAL exits with 0 after many an error."""
        result = run(*command, f"OAPIF:{server.url}/ogc", "memories",
                     variables={"CURL_CA_BUNDLE": server.certificate, "GDAL_HTTP_USERPWD": "anybody:" + token})
        self.assertEqual(result.stderr, "")
        return result.stdout

    def copy(self, *options, token="reader"):
        copy = self.gdal("ogr2ogr", "-f", "GeoJSON", "-oo", "PAGE_SIZE=1000", *options, "/vsistdout/", token=token)
        return json.loads(copy)["features"]

    def test_ogrinfo_lists_all_with_its_own_size_of_a_page(self):
        listing = self.gdal("ogrinfo", "-ro")
        self.assertIn(f"Feature Count: {COUNT}\n", listing)
        self.assertEqual([line.split()[-1] for line in listing.splitlines() if line.startswith("  id (")], ALL)

    def test_ogr2ogr_loses_nothing(self):
        features = self.copy("--config", "OGR_GEOJSON_DATE_AS_STRING", "YES")
        self.assertEqual([feature["properties"]["id"] for feature in features], ALL)
        for feature, note in zip(features, NOTES):
            fields = feature["properties"]
            self.assertEqual((feature["geometry"], fields["text"], fields["time"]),
                             (note["place"], note["text"], note["time"]))
            self.assertEqual({name: fields[name] for name in note["tags"]}, note["tags"])

    def test_where_all_times_are_instants_they_are_typed_and_a_copy_can_be_loaded_again(self):
        notes = [{**note, "tags": {"parcel": "017", "time": "noon", "who": who}}
                 for note, who in zip(NOTES, ("c", ["b", "a"], ["d"]))]
        server.ask("POST", "/v1/memories?space=instants", {"memories": notes})
        notes[0]["tags"]["who"] = ["c"]  # a field has one type
        self.assertIn("\ntime: DateTime", self.gdal("ogrinfo", "-ro", "-so", token="instants"))
        copy = {"type": "FeatureCollection", "features": self.copy(token="instants")}
        server.ask("POST", "/v1/memories?space=copy", copy, headers={"Content-Type": "application/geo+json"})
        self.assertEqual(server.ask("GET", "/v1/memories?space=copy").json["memories"],
                         [{**note, **dict.fromkeys(("revision", "created", "updated"), unittest.mock.ANY)}
                          for note in notes])

    def test_a_box(self):
        features = self.copy("-spat", *map(str, BOX))
        self.assertEqual([feature["properties"]["id"] for feature in features], IN_BOX)


class OWSLib(unittest.TestCase):
    def test_all_and_a_box(self):
        variables = {**server.variables("reader"), "REQUESTS_CA_BUNDLE": server.certificate}
        found = json.loads(run("/usr/bin/python3", os.path.join(HERE, "clients/owslib_reader.py"), "memories",
                               "note-0007", *map(str, BOX), variables=variables).stdout)
        self.assertEqual(found.pop("one")["text"], NOTES[7]["text"])
        self.assertEqual(found, {"collections": ["memories"], "openapi": "3.0.3", "classes": 3, "matched": COUNT,
                                 "all": ALL, "in_box": IN_BOX})


if __name__ == "__main__":
    unittest.main()
