"""Vector sources as collections of OGC API Features, also for GDAL and OWSLib."""
import json
import os
import tempfile
import unittest

from map_files import feature, geojson, pages, point, source, write
from stage import Site, server_with, shared
from client_tools import HERE, run
from harness import TOKEN

ADDRESS_COUNT = 2481
LATE = {"owner": "Zoë", "area": 2.5, "number": 2 ** 40, "wet": True, "kg/ha": None}


def ids_of(server):
    return [collection["id"] for collection in server.ask("GET", "/ogc/collections").json["collections"]]


class Collections(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        """Only the last parcel has all fields, and values that show their types."""
        folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        parcels = geojson(*(feature(point(15, 48 + n), n + 1, owner="Ann & Bo", area=1) for n in range(11)),
                          feature(point(16, 48), 17, **LATE))
        site = cls.enterClassContext(Site({"/parcels": write(folder, "parcels", parcels)}))
        cls.server = cls.enterClassContext(server_with({"sources": [
            source("parcels", url=site.url + "/parcels", title="Parcels", description='Who owns "what"'),
            {"name": "scenes", "kind": "stac", "preset": "sentinel-2", "url": site.url + "/stac"},
            source("addresses", shared("vector", "dutch_addresses_28992.gpkg")),
            source("lost", url=site.url + "/lost")]}))
        cls.server.ask("GET", "/ogc/collections/parcels/schema")
        with open(shared("vector", "expected.json")) as file:
            cls.expected = next(case for case in json.load(file) if case["file"].startswith("dutch"))

    def test_each_vector_source_is_a_collection(self):
        self.assertEqual(ids_of(self.server), ["memories", "parcels", "addresses", "lost"])
        found = self.server.ask("GET", "/ogc/collections/parcels").json
        self.assertEqual((found["title"], found["description"], found["extent"]),
                         ("Parcels", 'Who owns "what"', {"spatial": {"bbox": [[15, 48, 16, 58]]}}))
        self.assertEqual([self.server.ask("GET", "/ogc/collections/" + path).status for path in
                          ("scenes/items", "nothing", "lost/schema", "lost/items")], [404, 404, 502, 502])

    def test_filters_hold_on_all_pages(self):
        found = pages(self.server, "/ogc/collections/parcels/items", owner="Ann & Bo", bbox=[15, 48, 16, 52], limit=2,
                      f="json", space="other", datetime="2026-05-03T14:00:00Z")
        self.assertEqual([[one["id"] for one in page["features"]] for page in found], [[1, 2], [3, 4], [5]])
        answer = self.server.ask("GET", "/ogc/collections/parcels/items?colour=red")
        self.assertEqual((answer.status, answer.json["error"]["param"]), (400, "colour"))

    def test_one_feature(self):
        found = self.server.ask("GET", "/ogc/collections/parcels/items/17").json
        self.assertEqual([link["href"] for link in found.pop("links")],
                         [f"{self.server.url}/ogc/collections/parcels{rest}" for rest in ("/items/17", "")])
        self.assertEqual(found, feature(point(16, 48), 17, **LATE))
        for id in "18", "..%2F..%2F..%2Fmodels", "17%3Fa=b":
            self.assertEqual(self.server.ask("GET", "/ogc/collections/parcels/items/" + id).status, 404)

    def copy(self, collection, *options):
        """GDAL exits with 0 after many an error."""
        result = run("ogr2ogr", "-f", "GeoJSON", *options, "/vsistdout/", f"OAPIF:{self.server.url}/ogc", collection,
                     variables={"GDAL_HTTP_USERPWD": "anybody:" + TOKEN})
        self.assertEqual(result.stderr, "")
        return [found["properties"] for found in json.loads(result.stdout)["features"]]

    def test_gdal_gets_all_addresses_and_those_of_a_box(self):
        self.assertEqual(len({found["id"] for found in self.copy("addresses", "-oo", "PAGE_SIZE=500")}), ADDRESS_COUNT)
        in_box = self.copy("addresses", "-oo", "PAGE_SIZE=500", "-spat", *map(str, self.expected["bbox"]))
        self.assertEqual(sorted(found["id"] for found in in_box), self.expected["values"])

    def test_gdal_knows_the_types_from_the_schema(self):
        self.assertEqual(self.copy("parcels", "-oo", "PAGE_SIZE=5")[-1], LATE)

    @unittest.skipUnless(os.path.isdir("/usr/lib/python3/dist-packages/owslib"), "python3-owslib is not installed")
    def test_owslib(self):
        variables = {"MEMORIES_SERVER_URL": self.server.url, "MEMORIES_SERVER_TOKEN": TOKEN}
        found = json.loads(run("/usr/bin/python3", os.path.join(HERE, "clients/owslib_reader.py"), "addresses", "7",
                               *map(str, self.expected["bbox"]), variables=variables).stdout)
        self.assertEqual((found["matched"], len(set(found["all"])), len(found["in_box"]), found["one"]["id"][:15]),
                         (ADDRESS_COUNT, ADDRESS_COUNT, self.expected["count"], "inspireadressen"))


class WithoutTheWorker(unittest.TestCase):
    def test_the_notes_are_still_listed(self):
        with server_with({"sources": [source("map", url="http://127.0.0.1:1/never")]}) as server:
            server.worker.kill()
            self.assertEqual(ids_of(server), ["memories"])
            self.assertEqual(server.ask("GET", "/ogc/collections/memories/items").status, 200)
            self.assertEqual(server.ask("GET", "/ogc/collections/map/items").json["error"]["code"], "worker_away")


if __name__ == "__main__":
    unittest.main()
