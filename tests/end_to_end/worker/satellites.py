"""Values and pictures of real scenes, through the server."""
import concurrent.futures
import contextlib
import json
import struct
import threading
import unittest
import urllib.parse

from catalogue import LANDSAT_BOX, SENTINEL_BOX, Catalogue
from stage import Worker, server_with, shared
from harness import wait_until

SMALL_BOX = [-11.51, 24.69, -11.5, 24.7]
REAL_ID = "S2A_29RKH_20200219_0_L2A"


def expected_values():
    with open(shared("raster", "expected.json")) as file:
        return json.load(file)


def target(source, box, **parameters):
    return f"/v1/sources/{source}/value?" + urllib.parse.urlencode({"bbox": ",".join(map(str, box)), **parameters})


def setUpModule():
    global catalogue, server
    stack = contextlib.ExitStack()
    unittest.addModuleCleanup(stack.close)
    catalogue = stack.enter_context(Catalogue())
    server = stack.enter_context(server_with({"sources": [
        catalogue.source("sentinel-2"),
        catalogue.source("landsat"),
        catalogue.source("sentinel-2", name="no-offset", offset=0),
        catalogue.source("sentinel-2", name="hasty", timeout_s=1),
        catalogue.source("landsat", name="no-mask", mask=False),
        catalogue.source("sentinel-2", name="own", preset=None, mask={"asset": "scl", "classes": [4, 5, 6]}, measures={
            "grey": {"formula": "color", "bands": ["red", "red", "red"]},
            "red": {"formula": "band", "bands": ["red"]},
            "absent": {"formula": "band", "bands": ["ultraviolet"]}}),
    ]}))


def add_scene(day, name=None, **properties):
    """Each test has years of its own."""
    item = catalogue.scene("sentinel-2", day)
    item["properties"].update(properties)
    return catalogue.add({**item, "id": name or item["id"]})


def path_of(item, band="red"):
    return item["assets"][band]["href"][len(catalogue.url):]


class Case(unittest.TestCase):
    def get(self, path, status=200, **arguments):
        answer = server.ask("GET", path, **arguments)
        self.assertEqual(answer.status, status, answer)
        return answer

    def values(self, source, box, **parameters):
        return self.get(target(source, box, **parameters)).json["values"]

    def value(self, source, box, **parameters):
        values = self.values(source, box, **parameters)
        self.assertEqual(len(values), 1, values)
        return values[0]

    def refusal(self, status, code, words, source="sentinel-2", box=SMALL_BOX, **parameters):
        error = self.get(target(source, box, **parameters), status).json["error"]
        self.assertEqual(error["code"], code, error)
        self.assertIn(words, error["message"])
        return error


class Values(Case):
    def test_are_the_expected_ones(self):
        for expected in expected_values():
            with self.subTest(expected["bbox"]):
                source = "sentinel-2" if expected["scene"].startswith("S2") else "landsat"
                value = self.value(source, expected["bbox"], datetime="2019-01-01/2020-12-31")
                self.assertEqual((value["pixels"], value["clear"]), (expected["pixels"], expected["clear"]))
                self.assertAlmostEqual(value["valid"], expected["clear"] / expected["pixels"], 6)
                for name in ("mean", "deviation"):
                    self.assertEqual(value[name] and round(value[name], 4), expected[name])
                self.assertEqual(value["evidence"]["scale"], [expected["scale"]] * 2)
                self.assertEqual(value["evidence"]["offset"], [expected["offset"]] * 2)

    def test_evidence(self):
        value = self.value("landsat", LANDSAT_BOX, datetime="2019-12-01")
        item, evidence = catalogue.scene("landsat"), value["evidence"]
        self.assertEqual(value["datetime"], "2019-12-01T00:00:00Z")
        self.assertNotIn("warnings", value)
        self.assertGreaterEqual(evidence["window"]["width"] * evidence.pop("window")["height"], value["pixels"])
        self.assertEqual(evidence, {
            "item": item["id"], "collection": "landsat-c2l2-sr",
            "assets": [item["assets"][key]["href"] for key in ("SR_B5.TIF", "SR_B4.TIF")],
            "mask": {"asset": "qa_pixel", "url": item["assets"]["QA_PIXEL.TIF"]["href"], "bits": [0, 1, 2, 3, 4]},
            "scale": [2.75e-5] * 2, "offset": [-0.2] * 2, "offset_from": "preset"})

    def test_without_a_mask(self):
        value = self.value("no-mask", LANDSAT_BOX)
        self.assertEqual((round(value["mean"], 4), value["evidence"]["mask"]), (0.6952, None))

    def test_point_and_own_measure(self):
        value = self.value("own", [-11.5, 24.7], datetime="2020-02-19")
        self.assertEqual((value["pixels"], value["deviation"], value["minimum"]), (1, 0, value["mean"]))
        self.assertTrue(0.2 < value["mean"] < 0.6, value)

    def test_box_beside_the_scene(self):
        self.assertIn("only a part", self.value("sentinel-2", [-10.9, 24.5, -10.8, 24.51], item=REAL_ID)["warnings"][0])
        outside = self.value("sentinel-2", [-10.5, 24.5, -10.4, 24.6], item=REAL_ID)
        self.assertEqual((outside["mean"], outside["pixels"], outside["valid"]), (None, 0, 0))
        self.assertEqual(self.values("sentinel-2", [-10.5, 24.5, -10.4, 24.6]), [])

    def test_offset_that_is_applied_already(self):
        expected = expected_values()[0]
        for day, flag, source, mean, origin in (
                ("2001-01-01", True, "sentinel-2", "mean", "earthsearch:boa_offset_applied"),
                ("2001-01-02", False, "sentinel-2", "wrong_with_offset_minus_0_1", "item"),
                ("2001-01-03", False, "no-offset", "mean", "configuration")):
            item = add_scene(day, **{"earthsearch:boa_offset_applied": flag})
            for band in ("red", "nir"):
                item["assets"][band]["raster:bands"][0]["offset"] = -0.1
            value = self.value(source, SENTINEL_BOX, datetime=day)
            self.assertEqual((round(value["mean"], 4), value["evidence"]["offset_from"]), (expected[mean], origin))
            self.assertEqual("warnings" in value, origin == "item")

    def test_many_negative_values(self):
        add_scene("2002-01-01")["assets"]["red"]["raster:bands"][0]["offset"] = -0.9
        self.assertRegex(self.value("sentinel-2", SMALL_BOX, datetime="2002-01-01")["warnings"][0], "100%.*offset: 0")

    def test_differences_beyond_one(self):
        add_scene("2002-01-02")["assets"]["red"]["raster:bands"][0]["offset"] = -0.6
        value = self.value("sentinel-2", SMALL_BOX, datetime="2002-01-02")
        self.assertGreater(value["maximum"], 1)
        self.assertIn("outside of -1 to 1", value["warnings"][-1])

    def test_addresses_of_files(self):
        item = add_scene("2003-01-01")
        red, nir, scl = (item["assets"][band] for band in ("red", "nir", "scl"))
        urls = [nir["href"], red["href"]]
        item["links"] = [{"rel": "self", "href": red["href"].replace("B04.tif", "item.json")}]
        red["href"] = "./B04.tif"
        nir.update(href="s3://bucket/B08.tif", alternate={"https": {"href": nir["href"] + "?signature=secret"}})
        scl["href"] += "?signature=secret"
        answer = self.get(target("sentinel-2", SMALL_BOX, datetime="2003-01-01"))
        self.assertEqual(answer.json["values"][0]["evidence"]["assets"], urls)
        self.assertIn(path_of(item, "scl"), [seen[1] for seen in catalogue.seen])
        self.assertNotIn(b"secret", answer.body + self.get("/v1/sources/sentinel-2/items/" + item["id"]).body)

    def test_files_that_cannot_be_read(self):
        for day, change, code, words in (
                ("2004-01-01", {"href": "s3://usgs-landsat/B04.tif"}, "unsupported_asset", "s3://usgs-landsat"),
                ("2004-01-02", {"href": catalogue.api + "/a.jp2", "type": "image/jp2"}, "unsupported_asset", "jp2"),
                ("2004-01-03", {"href": catalogue.url + "/elsewhere/B04.tif"}, "out_of_reach", "assets_from")):
            item = add_scene(day)
            del item["assets"]["red-jp2"]
            item["assets"]["red"].update(change)
            self.refusal(502, code, words, datetime=day)
        self.refusal(502, "out_of_reach", "assets_from", datetime="2004-01-01/2004-01-03", limit=1)
        self.assertFalse([seen for seen in catalogue.seen if "elsewhere" in seen[1]])
        self.refusal(502, "missing_asset", "ultraviolet", source="own", measure="absent", item=REAL_ID)

    def test_bad_parameters(self):
        for name, value in (("measure", "nvdi"), ("measure", "color"), ("datetime", "yesterday"), ("limit", "0"),
                            ("after", "x"), ("f", "jpeg"), ("size", "1025"), ("url", catalogue.url)):
            self.assertEqual(self.refusal(400, "invalid_value", "", **{name: value})["param"], name)
        self.refusal(400, "invalid_value", "4 numbers", box=[1, 2, 3])
        self.assertEqual(self.get("/v1/sources/sentinel-2/value", 400).json["error"]["param"], "bbox")
        self.refusal(400, "window_too_large", "", box=[-12, 24, -10, 26], item=REAL_ID)
        self.refusal(404, "not_found", "../../files", item="../../files")


class Series(Case):
    def test_pages_with_an_unreadable_scene(self):
        items = [add_scene(f"2005-01-{day:02}") for day in range(7, 0, -1)]
        del catalogue.routes[path_of(items[1])], catalogue.routes[path_of(items[6])]
        path, pages = target("sentinel-2", SMALL_BOX, datetime="2005-01-01/2005-12-31", limit=3), []
        while path:
            page = self.get(path).json
            pages.append(page["values"])
            path = page["links"] and page["links"][0]["href"].removeprefix(server.url)
        self.assertEqual([len(page) for page in pages], [3, 3, 1])
        values = sum(pages, [])
        self.assertEqual([value["evidence"]["item"] for value in values], [item["id"] for item in items])
        self.assertEqual([i for i, value in enumerate(values) if value["mean"] is None], [1, 6])
        self.assertIn("404", values[1]["error"]["message"])
        self.assertIn("error", self.value("sentinel-2", SMALL_BOX, datetime="2005-01-01/2005-01-06", limit=1))

    def test_one_value_for_each_overpass(self):
        add_scene("2006-01-02", "other-satellite", platform="sentinel-2b")
        sliver = add_scene("2006-01-01", "sliver", datetime="2006-01-01T11:34:29Z")
        sliver["properties"]["s2:processing_baseline"] = "05.11"
        sliver["geometry"]["coordinates"] = [[[-12, 24], [-11.505, 24], [-11.505, 25], [-12, 25], [-12, 24]]]
        add_scene("2006-01-01", "z-old")
        add_scene("2006-01-01", "reprocessed", **{"s2:processing_baseline": "05.00"})
        add_scene("2006-01-01", "earlier-orbit", datetime="2006-01-01T09:54:00Z")
        first = self.get(target("sentinel-2", SMALL_BOX, datetime="2006-01-01/2006-01-02", limit=2)).json
        rest = self.values("sentinel-2", SMALL_BOX, datetime="2006-01-01/2006-01-02", after=first["after"])
        self.assertEqual([(value["evidence"]["item"], value["evidence"].get("other_items"))
                          for value in first["values"] + rest],
                         [("other-satellite", None), ("reprocessed", ["sliver", "z-old"]), ("earlier-orbit", None)])

    def test_ends_early_at_its_deadline(self):
        newest, stuck = add_scene("2007-01-03"), add_scene("2007-01-02")
        add_scene("2007-01-01")
        released = threading.Event()
        self.addCleanup(released.set)
        catalogue.routes[path_of(stuck)] = lambda exchange: released.wait()

        def page(is_wanted, **parameters):
            """On a busy machine, other things can miss the deadline too."""
            answer = server.ask("GET", target("hasty", SMALL_BOX, datetime="2007-01-01/2007-01-31", **parameters))
            return answer.status == 200 and is_wanted(answer.json["values"][0]) and answer.json

        first = wait_until(lambda: page(lambda value: value["mean"]), "the newest scene")
        self.assertEqual([value["evidence"]["item"] for value in first["values"]], [newest["id"]])
        second = wait_until(lambda: page(bool, after=first["after"]), "the second page")["values"][0]
        self.assertEqual((second["evidence"]["item"], second["mean"]), (stuck["id"], None))
        self.assertIn("error", second)

    def test_scenes_are_read_at_once_but_not_all(self):
        changed, waiting, most = threading.Condition(), [], []

        def hold(exchange):
            with changed:
                waiting.append(exchange)
                most.append(len(waiting))
                changed.notify_all()
                changed.wait_for(lambda: max(most) >= 8, 60)
                changed.wait_for(lambda: max(most) > 8, 0.2)  # gives a ninth the chance to show itself
                waiting.remove(exchange)
            exchange.reply(404, b"")

        for month in (1, 2, 3):
            for day in (1, 2, 3, 4):
                catalogue.routes[path_of(add_scene(f"2008-0{month}-0{day}"), "nir")] = hold
        with concurrent.futures.ThreadPoolExecutor(3) as pool:
            for month in (1, 2, 3):
                period = f"2008-0{month}-01/2008-0{month}-09"
                pool.submit(server.ask, "GET", target("sentinel-2", SMALL_BOX, datetime=period))
        self.assertEqual(max(most), 8)


class Pictures(Case):
    def size_of(self, answer):
        self.assertEqual((answer.headers["Content-Type"], answer.body[:4]), ("image/png", b"\x89PNG"))
        return struct.unpack(">II", answer.body[16:24])

    def test_by_parameter_and_by_header(self):
        one = self.get(target("landsat", LANDSAT_BOX, f="png"))
        self.assertEqual(max(self.size_of(one)), 256)
        self.assertEqual(self.get(target("landsat", LANDSAT_BOX), headers={"Accept": "image/png"}).body, one.body)
        self.assertNotEqual(self.get(target("no-mask", LANDSAT_BOX, f="png")).body, one.body)
        self.assertEqual(max(self.size_of(self.get(target("own", SMALL_BOX, f="png", size=40, item=REAL_ID)))), 40)

    def test_no_scene(self):
        self.refusal(404, "not_found", "no scene", f="png", datetime="1990-01-01")


class Cache(Case):
    def requests_for(self, path, asked=None):
        before = len(catalogue.seen)
        (asked or server).ask("GET", path)
        return [seen[1] for seen in catalogue.seen[before:] if "/files/" in seen[1]]

    def test_values_and_pictures(self):
        add_scene("2009-01-01")
        paths = [target("own", box, datetime="2009-01-01", **more)
                 for box in (SMALL_BOX, [-11.52, *SMALL_BOX[1:]])
                 for more in ({}, {"f": "png"}, {"f": "png", "size": 9}, {"f": "png", "measure": "red"})]
        for path in paths:
            self.assertTrue(self.requests_for(path), path)
        for path in paths:
            self.assertFalse(self.requests_for(path), path)

    def test_a_changed_item_is_read_again(self):
        item = add_scene("2010-01-01")
        first = self.value("sentinel-2", SMALL_BOX, datetime="2010-01-01")
        self.assertFalse(self.requests_for(target("sentinel-2", SMALL_BOX, item=item["id"])))
        item["assets"]["red"]["raster:bands"][0]["offset"] = -0.1
        self.assertGreater(self.value("sentinel-2", SMALL_BOX, datetime="2010-01-01/2010-01-02")["mean"], first["mean"])
        item["properties"]["updated"] = "2026-01-01T00:00:00Z"
        self.assertTrue(self.requests_for(target("sentinel-2", SMALL_BOX, datetime="2010-01-01/2010-01-03")))

    def test_failures_are_not_kept(self):
        path = path_of(add_scene("2011-01-01"))
        file = catalogue.routes.pop(path)
        self.get(target("sentinel-2", SMALL_BOX, datetime="2011-01-01"), 502)
        catalogue.routes[path] = file
        self.assertTrue(self.value("sentinel-2", SMALL_BOX, datetime="2011-01-01")["mean"])

    def test_without_room(self):
        with Worker({"sources": [catalogue.source("landsat")], "cache_mib": 0}) as worker:
            for _ in range(2):
                self.assertTrue(self.requests_for(target("landsat", LANDSAT_BOX), worker))


if __name__ == "__main__":
    unittest.main()
