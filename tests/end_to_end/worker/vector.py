"""Vector sources: hits, shapes, fields, pages, files that are refused, and files from a URL."""
import concurrent.futures
import contextlib
import json
import os
import random
import shutil
import sqlite3
import subprocess
import tempfile
import threading
import unittest

from map_files import convert, feature, features, from_wkt, geojson, listed, pages, point, source, values, write
from stage import Site, Worker, shared
from harness import wait_until

WORLD = [-180, -90, 180, 90]


def execute(path, script):
    with contextlib.closing(sqlite3.connect(path)) as database:
        database.executescript(script)


class Case(unittest.TestCase):
    """The cases of a class share one worker, with the sources that `sources` makes in `folder`."""

    @classmethod
    def setUpClass(cls):
        cls.folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.worker = cls.enterClassContext(Worker({"sources": cls.sources()}))


class RealMaps(Case):
    @classmethod
    def sources(cls):
        with open(shared("vector", "expected.json")) as file:
            cls.expected = json.load(file)
        cls.names = {case["file"]: [case["file"][:2]] for case in cls.expected}
        sources = [source(file[:2], shared("vector", file), layer=layer)
                   for file, layer in {case["file"]: case["layer"] for case in cls.expected}.items()]
        for file, name, *options in (("world.gpkg", "world.fgb"), ("dutch_addresses_28992.gpkg", "dutch.fgb"),
                                     ("dutch_addresses_28992.gpkg", "dutch.geojson"),
                                     ("ne_110m_populated_places_simple.geojson", "cities.gpkg", "-t_srs", "EPSG:3832")):
            cls.names[file].append(name.replace(".", "-"))
            sources.append(source(cls.names[file][-1], convert(shared("vector", file), cls.folder, name, *options)))
        return sources

    def test_hits_are_the_expected_ones_in_each_format(self):
        for case in self.expected:
            for name in self.names[case["file"]]:
                with self.subTest(name, bbox=case["bbox"]):
                    self.assertEqual(values(self.worker, name, case["field"], bbox=case["bbox"]), case["values"])

    def test_a_click_finds_the_country_and_not_the_one_around_it(self):
        for name in self.names["world.gpkg"]:
            for x, y, countries in (28.2, -29.6, ["Lesotho"]), (-180, 67, ["Russian Federation"]), (-30, 0, []), \
                    (10, -85, ["Antarctica"]):
                self.assertEqual(values(self.worker, name, "name_long", bbox=[x, y, x, y]), countries)

    def test_large_boxes_against_a_national_grid(self):
        for name in self.names["dutch_addresses_28992.gpkg"]:
            for box, count in (WORLD, 2481), ([0, 0, -170, 90], 2481), ([-180, -90, 180, 50], 0), \
                    ([-175, -53, -173, -51], 0):
                with self.subTest(name, bbox=box):
                    self.assertEqual(len(features(self.worker, name, bbox=box, skipGeometry="true")), count)

    def test_the_list_has_count_box_and_fields(self):
        entry = listed(self.worker, "du")
        self.assertEqual((entry["status"], entry["count"], entry["fields"][1]),
                         ("ok", 2481, {"name": "straatnaam", "type": "string"}))
        for declared, true in zip(entry["bbox"], listed(self.worker, "dutch-geojson")["bbox"], strict=True):
            self.assertAlmostEqual(declared, true, 2)


class Projections(Case):
    """Whatever the index leaves out, the hits are those of the answered positions that are in the box."""

    AREAS = {"utm": ("EPSG:32633", [12, 45, 18, 55]), "polar": ("EPSG:3413", [-180, 70, 180, 90]),
             "fiji": ("EPSG:3460", [177, -20, 183, -15]), "northing-first": ("EPSG:31467", [8, 48, 10, 53]),
             "grads": ("EPSG:4807", [-1, 44, 6, 50]), "mollweide": ("ESRI:54009", [-179, -85, 179, 85])}

    @classmethod
    def sources(cls):
        cls.random, cls.points, sources = random.Random(1), {}, []
        for number, (name, (crs, area)) in enumerate(cls.AREAS.items()):
            cls.points[name] = [cls.somewhere(area) for _ in range(200)]
            origin = write(cls.folder, "points.json",
                           geojson(*(feature(point(*at), n=n) for n, at in enumerate(cls.points[name]))))
            sources.append(source(name, convert(origin, cls.folder, name + (".gpkg", ".fgb")[number % 2],
                                                "-t_srs", crs)))
        return sources

    @classmethod
    def somewhere(cls, area):
        return (cls.random.uniform(area[0], area[2]) + 180) % 360 - 180, cls.random.uniform(area[1], area[3])

    def test_random_boxes_and_clicks(self):
        for name, (_, area) in self.AREAS.items():
            at = {found["properties"]["n"]: found["geometry"]["coordinates"] for found in features(self.worker, name)}
            for n, (x, y) in enumerate(self.points[name]):
                self.assertLess(abs(at[n][0] - x) + abs(at[n][1] - y), 1e-5, name)
            for trial in range(30):
                (west, south), (east, north) = self.somewhere(area), self.somewhere(area if trial % 2 else WORLD)
                south, north = sorted((south, north))
                for box in [west, south, east, north], at[trial] * 2:
                    inside = [n for n, (x, y) in sorted(at.items()) if box[1] <= y <= box[3] and
                              (box[0] <= x <= box[2] if box[0] <= box[2] else not box[2] < x < box[0])]
                    self.assertEqual(values(self.worker, name, "n", bbox=box), inside, (name, box))


class Shapes(Case):
    SHAPES = {
        "circle": "CURVEPOLYGON(CIRCULARSTRING(0 0,2 0,0 0))",
        "high": "POINT ZM(5 5 120.5 7)",
        "bow": "POLYGON((10 0,12 2,12 0,10 2,10 0))",
        "open": "POLYGON((20 0,24 0,24 4,20 4))",
        "mesh": "TIN Z(((30 0 1,31 0 1,30 1 2,30 0 1)))",
        "mixed": "GEOMETRYCOLLECTION(POINT EMPTY,POINT(40 0),LINESTRING(41 0,42 1))",
        "band": "POLYGON((-170 40,170 40,170 41,-170 41,-170 40))",
        "empty": "POLYGON EMPTY",
        "nowhere": "",
    }
    BOTH = "indexed", "copied"

    @classmethod
    def sources(cls):
        indexed = from_wkt(cls.SHAPES, cls.folder, "indexed.gpkg", "-a_srs", "EPSG:4326")
        copied = from_wkt(cls.SHAPES, cls.folder, "copied.gpkg", "-lco", "SPATIAL_INDEX=NO")
        line = from_wkt({"long": "LINESTRING(200000 6000000,800000 6000000)"}, cls.folder, "line.fgb")
        execute(indexed, "UPDATE gpkg_contents SET max_x = 0; PRAGMA journal_mode = WAL")  # an extent out of date
        cls.locked = os.path.join(cls.folder, "locked")
        os.mkdir(cls.locked)
        indexed = shutil.move(indexed, os.path.join(cls.locked, "0f3a"))
        os.chmod(cls.locked, 0o555)
        cls.addClassCleanup(os.chmod, cls.locked, 0o755)
        pacific = write(cls.folder, "pacific", geojson(feature(point(190.1, 0), name="east")))
        return [source("indexed", indexed), source("copied", copied, crs="epsg:4326"), source("pacific", pacific),
                source("line", line, crs="+proj=utm +zone=33 +datum=WGS84"),
                source("none", write(cls.folder, "none", geojson()))]

    def test_they_become_geojson(self):
        for name in self.BOTH:
            shapes = {found["properties"]["name"]: found["geometry"] for found in features(self.worker, name)}
            self.assertEqual(shapes["high"], {"type": "Point", "coordinates": [5, 5, 120.5]})
            self.assertEqual(shapes["open"]["coordinates"], [[[20, 0], [24, 0], [24, 4], [20, 4], [20, 0]]])
            self.assertEqual((shapes["circle"]["type"], shapes["mesh"]["type"]), ("Polygon", "MultiPolygon"))
            self.assertEqual([part["type"] for part in shapes["mixed"]["geometries"]], ["Point", "LineString"])
            self.assertEqual((shapes["empty"], shapes["nowhere"]), (None, None))

    def test_clicks(self):
        clicks = {(1, 0.9): ["circle"], (1.9, 0.9): [], (5, 5): ["high"], (10.2, 1): ["bow"], (11, 0.2): [],
                  (21, 2): ["open"], (30.2, 0.2): ["mesh"], (41.5, 0.5): ["mixed"], (0, 40.5): ["band"],
                  (175, 40.5): []}
        for name in self.BOTH:
            self.assertEqual({at: values(self.worker, name, bbox=at * 2) for at in clicks}, clicks)
            self.assertEqual(values(self.worker, name, bbox=WORLD), sorted(set(self.SHAPES) - {"empty", "nowhere"}))

    def test_a_long_edge_keeps_its_course(self):
        """On the central meridian it is at 54.148°, and its ends are at 54.061°."""
        self.assertEqual(values(self.worker, "line", bbox=[14.99, 54.14, 15.01, 54.15]), ["long"])
        self.assertEqual(values(self.worker, "line", bbox=[14.99, 54.05, 15.01, 54.07]), [])

    def test_longitudes_up_to_360(self):
        self.assertEqual(features(self.worker, "pacific", bbox=[-170, 0, -169, 0])[0]["geometry"], point(-169.9, 0))

    def test_a_file_without_features(self):
        self.assertEqual((features(self.worker, "none", bbox=WORLD), listed(self.worker, "none")["count"]), ([], 0))

    def test_no_file_appears(self):
        features(self.worker, "indexed")
        self.assertEqual((os.listdir(self.locked), os.listdir(self.worker.data)), (["0f3a"], []))


class Fields(Case):
    OWNERS = ["Ann", "ann", "Anna", "O'Neil", "' OR 1=1 --", 'a "b"\n%ü&=', ""]
    TYPED = {"count": 2 ** 53 + 1, "share": 0.1 + 0.2, "wet": True, "day": "2026/05/03", "list": [1, 2],
             "words": ["a\n", "b"], "nested": {"a": [1, {"b": None}]}, "code": "017"}

    @classmethod
    def sources(cls):
        owners = [feature(point(n, 0), 10 * n, owner=owner, n=n) for n, owner in enumerate(cls.OWNERS)]
        plain = write(cls.folder, "plain.json", geojson(*reversed(owners), feature(None, 99, **cls.TYPED)))
        package = convert(plain, cls.folder, "package.gpkg", "-nln", 'my "table"', "-lco", 'FID=the key',
                          "-select", "owner,n", "-preserve_fid")
        table = write(cls.folder, "typed.csv", "WKT,day,at,local,small,infinite,bytes\n"
                      "POINT(0 0),2026-05-03,2026-05-03T14:00:01.250Z,2026-05-03T14:00:00+05:30,0.1,inf,\n")
        write(cls.folder, "typed.csvt", "WKT,Date,DateTime,DateTime,Real(Float32),Real,String")
        typed = convert(table, cls.folder, "typed.gpkg", "-oo", "KEEP_GEOM_COLUMNS=NO", "-a_srs", "EPSG:4326",
                        "-lco", "SPATIAL_INDEX=NO")
        execute(typed, "ALTER TABLE typed ADD raw BLOB;"
                       "UPDATE typed SET raw = x'00ff10', bytes = CAST(x'61ff' AS TEXT)")
        twice = write(cls.folder, "twice.json", geojson(*(feature(None, id, n=n) for n, id in enumerate((7, 3, 7)))))
        return [source("plain", plain), source("package", package), source("typed", typed), source("twice", twice)]

    def test_values_stay_as_they_are_and_each_feature_has_all_fields(self):
        found = features(self.worker, "plain")
        self.assertEqual(found[-1]["properties"], {"owner": None, "n": None, **self.TYPED})
        self.assertEqual({tuple(one["properties"]) for one in found}, {tuple(found[-1]["properties"])})

    def test_the_types_of_a_geopackage(self):
        self.assertEqual(features(self.worker, "typed", small="0.1", day="2026-05-03")[0]["properties"], {
            "day": "2026-05-03", "at": "2026-05-03T14:00:01.250Z", "local": "2026-05-03T14:00:00+05:30", "small": 0.1,
            "infinite": None, "bytes": "a\ufffd", "raw": "AP8Q"})
        self.assertEqual([field["type"] for field in listed(self.worker, "typed")["fields"]],
                         ["date", "date-time", "date-time", "number", "number", "string", "binary"])

    def test_a_filter_is_an_exact_value(self):
        for name in "plain", "package":
            for n, owner in enumerate(self.OWNERS):
                self.assertEqual(values(self.worker, name, "n", owner=owner), [n])
            self.assertEqual(values(self.worker, name, "n", owner="Ann", n=1), [])
            self.assertEqual(values(self.worker, name, "n", owner="Ann", bbox=[1, 0, 9, 0]), [])
        self.assertEqual(values(self.worker, "plain", "code", wet="true", count=2 ** 53 + 1, share=0.1 + 0.2), ["017"])

    def test_ids(self):
        for name in "plain", "package":
            self.assertEqual([found["id"] for found in features(self.worker, name, limit=1)], [*range(0, 70, 10), 99])
            self.assertEqual(self.worker.ask("GET", f"/v1/sources/{name}/items/10").json["properties"]["owner"], "ann")
            for id in "5", "-1", "Ann", "1e1", "9" * 30:
                self.assertEqual(self.worker.ask("GET", f"/v1/sources/{name}/items/{id}").status, 404)
        self.assertEqual(values(self.worker, "twice", "n", limit=1), [0, 1, 2])

    def test_wrong_parameters_are_named(self):
        for query, words in {"colour=red": "owner, n, ", "n=1.5": "integer", "wet=yes": "boolean",
                             "list=1": "arrays", "n=1&n=2": "twice", "bbox=1,2,3": "4 numbers", "after=x": "next",
                             "limit=0": "at least 1", "datetime=soon": "", "skipGeometry=1": "true or false"}.items():
            answer = self.worker.ask("GET", "/v1/sources/plain/items?" + query)
            self.assertEqual((answer.status, answer.json["error"]["param"]), (400, query.partition("=")[0]))
            self.assertIn(words, answer.json["error"]["message"])


class Pages(Case):
    NAMES = "json", "gpkg", "fgb"

    @classmethod
    def sources(cls):
        grid = write(cls.folder, "grid.json", geojson(*(feature(point(n * 7 % 30, n // 30), n=n) for n in range(900))))
        texts = write(cls.folder, "texts.json",
                      geojson(*(feature(None, text="x" * (mib << 20)) for mib in (1, 2, 2, 5))))
        return [source("json", grid), source("texts", texts),
                *(source(name, convert(grid, cls.folder, "grid." + name)) for name in cls.NAMES[1:])]

    def read(self, name, east):
        found = features(self.worker, name, bbox=[0, 2, east, 20], limit=50 + east)
        ids = [one["id"] for one in found]
        self.assertEqual(ids, sorted(set(ids)))
        self.assertEqual(sorted(one["properties"]["n"] for one in found),
                         [n for n in range(60, 630) if n * 7 % 30 <= east])

    def test_many_clients_get_each_feature_once(self):
        """There are more boxes than the worker keeps candidates for, and more clients than it has readers."""
        jobs = [(name, east) for name in self.NAMES for east in range(0, 30, 6)]
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            others = [pool.submit(self.worker.ask, "GET", f"/v1/sources/gpkg/items?limit=1&bbox=0,0,9,5.{n:02}")
                      for n in range(70)]
            list(pool.map(lambda job: self.read(*job), jobs))
        self.assertEqual({other.result().status for other in others}, {200})

    def test_the_last_page_is_not_empty_and_counts_are_true(self):
        for name in self.NAMES:
            path = f"/v1/sources/{name}/items"
            self.assertEqual([(page["numberReturned"], page["numberMatched"]) for page in
                              pages(self.worker, path, limit=450)], [(450, 900)] * 2)
            self.assertEqual([page.get("numberMatched") for limit in (29, 30) for page in
                              pages(self.worker, path, bbox=[0, 3, 29, 3], limit=limit)], [None, None, 30])

    def test_a_page_ends_at_4_mib_but_has_one_feature(self):
        self.assertEqual([page["numberReturned"] for page in pages(self.worker, "/v1/sources/texts/items")], [2, 1, 1])


class Refusals(unittest.TestCase):
    def test_each_says_what_to_do(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        layers = from_wkt({"a": "POINT(1 1)"}, folder, "layers.gpkg", "-nln", "wells")
        from_wkt({"a": "POINT(1 1)"}, folder, "layers.gpkg", "-update", "-nln", "roads")
        metres = write(folder, "metres.json", geojson(feature(point(155000, 463000))))
        quoted = write(folder, "quoted.json", geojson(feature(point("15.1", "48.6"))))
        for entry, words in ((source("a", layers), '`layer` to one of "wells", "roads"'),
                             (source("a", layers, layer="lakes"), 'no layer "lakes"'),
                             (source("a", layers, layer="roads"),
                              "names no reference system for its coordinates; set `crs`"),
                             (source("a", quoted), "geometries that can't be read"),
                             (source("a", metres), "1 of 1 features have coordinates that are not on Earth"),
                             (source("a", metres, crs="/etc/passwd"), "is not a coordinate reference system")):
            worker = Worker({"sources": [entry]}, "--check")
            with self.subTest(words), worker.directory:
                result = subprocess.run(worker.command, env=worker.environment, capture_output=True, text=True)
                self.assertNotEqual(result.returncode, 0)
                self.assertIn(words, result.stderr)
                self.assertNotIn("Sanitizer", result.stderr)


class FromURL(unittest.TestCase):
    def setUp(self):
        self.reply = 200, geojson(feature(point(1, 1), name="first"))
        self.may_answer = threading.Event()
        self.may_answer.set()
        self.site = self.enterContext(Site({"/map": self.answer}))
        self.addCleanup(self.may_answer.set)

    def answer(self, exchange):
        self.may_answer.wait()
        exchange.reply(*self.reply)

    def settings(self, **more):
        return {"sources": [source("map", url=self.site.url + "/map?key=secret", **more)]}

    def test_it_is_fetched_once_on_first_use_and_outlasts_a_restart(self):
        worker = self.enterContext(Worker(self.settings()))
        self.assertEqual(self.site.seen, [])
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            self.assertEqual(list(pool.map(lambda _: values(worker, "map"), range(4))), [["first"]] * 4)
        worker.stop()
        worker.start()
        self.assertEqual((values(worker, "map"), len(self.site.seen)), (["first"], 1))

    def test_the_old_copy_is_served_until_a_refresh_works(self):
        def reason():
            return listed(worker, "map").get("reason", "")

        good, self.reply = self.reply, (404, b"")
        worker = self.enterContext(Worker(self.settings(refresh_s=1)))
        answer = worker.ask("GET", "/v1/sources/map/items")
        self.assertEqual(answer.status, 502)
        self.assertIn("status 404", answer.json["error"]["message"])
        self.reply = good
        wait_until(lambda: listed(worker, "map")["status"] == "ok", "the file")

        self.reply = 200, good[1][:-9]
        wait_until(lambda: "an older copy is served" in reason(), "the failure")
        self.assertEqual(values(worker, "map"), ["first"])
        self.assertNotIn("secret", reason() + worker.log())

        self.may_answer.clear()
        self.reply, asked = (200, geojson(feature(point(1, 1), name="second"))), len(self.site.seen)
        wait_until(lambda: values(worker, "map") == ["second"] or len(self.site.seen) > asked, "a further request")
        self.assertEqual(len(values(worker, "map")), 1, "a refresh holds up no request")
        self.may_answer.set()
        wait_until(lambda: values(worker, "map") == ["second"] and not reason(), "the new file")
        worker.stop()
        self.assertEqual(len(os.listdir(worker.data)), 1)

    def test_the_worker_stops_during_a_fetch_and_leaves_no_file(self):
        self.may_answer.clear()
        worker = self.enterContext(Worker(self.settings()))
        self.assertIn("still being fetched", listed(worker, "map")["reason"])
        worker.stop()
        self.assertEqual(os.listdir(worker.data), [])

    def test_a_geopackage_and_a_file_that_is_too_large(self):
        def announce_too_much(exchange):
            exchange.reply(200, b"{", headers={"Content-Length": 257 << 20})

        folder = self.enterContext(tempfile.TemporaryDirectory())
        package = from_wkt({"well": "POINT(1 1)"}, folder, "map.gpkg", "-a_srs", "EPSG:4326")
        execute(package, "PRAGMA journal_mode = WAL")
        self.site.routes.update({"/package": package, "/large": announce_too_much})
        worker = self.enterContext(Worker({"sources": [source(name, url=f"{self.site.url}/{name}")
                                                       for name in ("package", "large")]}))
        self.assertEqual(values(worker, "package", bbox=[0, 0, 2, 2]), ["well"])
        self.assertIn("256 MiB", worker.ask("GET", "/v1/sources/large/items").json["error"]["message"])
        self.assertEqual(len(os.listdir(worker.data)), 1)


if __name__ == "__main__":
    unittest.main()
