"""The MCP tool `look`."""
import base64
import json
import os
import tempfile
import unittest

from catalogue import SENTINEL_BOX, Catalogue
from map_files import feature, geojson, point, source, write
from stage import server_with, shared
from client_tools import run_node
from harness import TOKEN, Server

MIDDLE = [-11.5, 24.7]
PNG_SIGNATURE = b"\x89PNG\r\n\x1a\n"


def call(server, method, **params):
    message = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
    return server.ask("POST", "/mcp", message).json


class Look(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.catalogue = cls.enterClassContext(Catalogue(days=["2020-02-09"]))
        wells = geojson(feature(point(-11.5005, 24.7), name="near", story="ü" * 900),
                        feature(point(180, 0), name="far"),
                        *(feature(point(50, 50), **{f"text{n}": "x" * 300 for n in range(30)}) for _ in range(50)))
        cls.server = cls.enterClassContext(server_with({"sources": [
            source("lost", url=cls.catalogue.url + "/lost"),
            source("world", shared("vector", "world.gpkg"), title="Countries"),
            source("wells", write(folder, "wells", wells)),
            cls.catalogue.source("landsat"), cls.catalogue.source("sentinel-2")]}))

    def result(self, **arguments):
        return call(self.server, "tools/call", name="look", arguments=arguments)["result"]

    def look(self, **arguments):
        result = self.result(**arguments)
        self.assertFalse(result["isError"], result)
        self.assertEqual([json.loads(part["text"]) for part in result["content"]], [result["structuredContent"]])
        return {found.pop("source"): found for found in result["structuredContent"]["sources"]}

    def test_each_source_tells_its_part_though_one_fails(self):
        found = self.look(bbox=SENTINEL_BOX)
        self.assertEqual(list(found), ["lost", "world", "wells", "landsat", "sentinel-2"])
        self.assertIn("status 404", found["lost"]["error"])
        self.assertEqual(found["world"]["title"], "Countries")
        self.assertEqual([set(one) for one in found["world"]["features"]], [{"id", "properties"}])
        self.assertEqual(found["landsat"]["values"], [])
        series = self.server.ask("GET", "/v1/sources/sentinel-2/value?bbox=" + ",".join(map(str, SENTINEL_BOX))).json
        self.assertEqual(len(series["values"]), 2)
        self.assertEqual((found["sentinel-2"]["measure"], found["sentinel-2"]["values"]), ("ndvi", series["values"]))

    def test_a_period_a_measure_and_a_limit(self):
        found = self.look(point=MIDDLE, measure="ndvi", datetime="../2020-02-10", source="")
        self.assertEqual(list(found), ["landsat", "sentinel-2"])
        self.assertEqual([value["datetime"][:10] for value in found["sentinel-2"]["values"]], ["2020-02-09"])
        found = self.look(point=MIDDLE, source="sentinel-2", limit=1)["sentinel-2"]
        self.assertEqual((len(found["values"]), found["more"]), (1, True))

    def test_a_radius_also_across_180(self):
        def names(**arguments):
            return [one["properties"]["name"] for one in self.look(source="wells", **arguments)["wells"]["features"]]

        self.assertEqual([names(point=MIDDLE, radius_m=radius) for radius in (0, 48, 53)], [[], [], ["near"]])
        self.assertEqual(names(point=[-179.999, 0], radius_m=200), ["far"])

    def test_the_output_is_bounded(self):
        near, = self.look(source="wells", bbox=SENTINEL_BOX)["wells"]["features"]
        self.assertEqual(near["properties"], {"name": "near", "story": "ü" * 200 + "…"})
        many = self.look(source="wells", point=[50, 50], limit=1000)["wells"]
        self.assertTrue(many["more"] and many["features"][-1]["incomplete"])
        self.assertLess(len(json.dumps(many)), 50 << 10)

    def test_a_source_goes_on_where_it_has_ended(self):
        for name, place, kind in ("wells", "50, 50", "features"), ("sentinel-2", MIDDLE, "values"):
            asked = {"source": name, "point": place, "picture": "False"}
            first = self.look(**asked, limit="1")[name]
            second = self.look(**asked, limit=1, after=first["after"])[name]
            self.assertEqual(first[kind] + second[kind], self.look(**asked, limit=2)[name][kind])
            self.assertIn("`after` value from its result", self.result(**asked, limit=1)["structuredContent"]["hint"])

    def test_many_wordy_sources_stay_within_the_budget(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        file = write(folder, "well", geojson(feature(point(50, 50), **{f"text{n}": "x" * 390 for n in range(30)})))
        with server_with({"sources": [source(f"s{n}", file, description="d" * 3000) for n in range(26)]}) as server:
            result = call(server, "tools/call", name="look", arguments={"point": [50, 50]})["result"]
        self.assertLess(len(result["content"][0]["text"]), 50 << 10)
        self.assertIn("in `source`: s24 s25", result["structuredContent"]["hint"])

    def test_the_picture_is_of_a_source_that_has_a_scene_there(self):
        result = self.result(point=MIDDLE, picture=True)
        _, image = result["content"]
        self.assertEqual((image["type"], image["mimeType"]), ("image", "image/png"))
        self.assertTrue(base64.b64decode(image["data"], validate=True).startswith(PNG_SIGNATURE))
        found, = (found for found in result["structuredContent"]["sources"] if "picture" in found)
        self.assertEqual(found["picture"]["item"], found["values"][0]["evidence"]["item"])

    def test_mistakes_are_explained_to_the_model(self):
        for arguments, words in (({}, "give exactly one of `point`"),
                                 ({"point": MIDDLE, "bbox": SENTINEL_BOX}, "exactly one"),
                                 ({"point": [24, 111]}, "point: a point is [longitude"), ({"place": 1}, "no such arg"),
                                 ({"point": MIDDLE, "datetime": "May"}, "datetime: "),
                                 ({"point": MIDDLE, "radius_m": -1}, "radius_m: "),
                                 ({"point": MIDDLE, "source": "moon"}, "lost, world, wells, landsat (measures: ndvi"),
                                 ({"point": MIDDLE, "source": "world", "measure": "ndvi"}, "no such source or")):
            result = self.result(**arguments)
            self.assertTrue(result["isError"])
            self.assertIn(words, result["content"][0]["text"])

    def test_it_is_offered_only_with_a_worker(self):
        def names(server):
            return [tool["name"] for tool in call(server, "tools/list")["result"]["tools"]]

        with Server() as alone:
            self.assertEqual(names(self.server), [*names(alone), "look"])
            self.assertIn("there is no tool", call(alone, "tools/call", name="look")["error"]["message"])

    @unittest.skipUnless(os.path.isdir(os.environ.get("MEMORIES_CLIENTS_DIR", "") + "/node_modules"),
                         "the SDKs are not installed")
    def test_the_official_sdks_accept_its_results(self):
        variables = {"MEMORIES_SERVER_URL": self.server.url, "MEMORIES_SERVER_TOKEN": TOKEN,
                     "ARGUMENTS": json.dumps({"bbox": SENTINEL_BOX, "picture": True})}
        self.assertEqual(json.loads(run_node("mcp_look.mjs", variables)), [["text", "image"]] * 2)


if __name__ == "__main__":
    unittest.main()
