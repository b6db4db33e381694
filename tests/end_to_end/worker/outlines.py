"""Values and pictures over the outline of a feature or a note, by the API and by `look`."""
import base64
import json
import tempfile
import unittest

import numpy
from osgeo import gdal, ogr

from fields import OFFSET, PLOT, SCALE, VEGETATION, Fields, bands_of, make_grid, parcel_numbers
from map_files import feature, geojson, point, source, write
from stage import server_with

DAY, CLOUDY_DAY = "2026-08-06", "2026-07-07"
PLOT_BOX = [15.0912, 48.6572, 15.1038, 48.6622]
WITHOUT_POND = {**PLOT, "coordinates": PLOT["coordinates"][:1]}
READER = "token-of-a-reader"


def rectangle(west, south, east, north):
    ring = [[west, south], [east, south], [east, north], [west, north], [west, south]]
    return {"type": "Polygon", "coordinates": [ring]}


class Outlines(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder, cls.fields = cls.enterClassContext(tempfile.TemporaryDirectory()), cls.enterClassContext(Fields())
        plots = geojson(feature(PLOT, memory="pond"), feature(None))
        cls.server = cls.enterClassContext(server_with(
            {"sources": [source("plots", write(folder, "plots", plots)), cls.fields.source()]},
            tokens={READER: ("read", "farm")}))

    def put(self, target, place):
        return self.server.ask("PUT", f"/v1/memories/{target}", {"text": "A plot", "place": place}).json["revision"]

    def ask(self, query, day=DAY, **more):
        return self.server.ask("GET", f"/v1/sources/sentinel-2/value?datetime={day}&{query}", **more)

    def look(self, **arguments):
        params = {"name": "look", "arguments": {"datetime": DAY, **arguments}}
        message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params}
        return self.server.ask("POST", "/mcp", message).json["result"]

    def assert_as_gdal(self, series, place):
        value, = series["values"]
        grid, features = make_grid(10, gdal.GDT_Byte), ogr.Open(json.dumps(place))
        gdal.RasterizeLayer(grid, [1], features.GetLayer(), burn_values=[1])
        inside, bands = grid.ReadAsArray() > 0, bands_of(value["datetime"][:10], parcel_numbers())
        clear = inside & (bands["scl"].repeat(2, 0).repeat(2, 1) == VEGETATION)
        nir, red = (bands[name][clear] * SCALE + OFFSET for name in ("nir", "red"))
        self.assertEqual([value["pixels"], value["clear"], value.get("warnings")], [inside.sum(), clear.sum(), None])
        self.assertAlmostEqual(value["mean"], numpy.mean((nir - red) / (nir + red)), 6)

    def test_a_feature_has_none_of_its_neighbours_pixels(self):
        self.assertLess(self.ask("bbox=" + ",".join(map(str, PLOT_BOX))).json["values"][0]["mean"], 0.6)
        for day in DAY, CLOUDY_DAY:
            series = self.ask("feature=plots/0", day).json
            self.assertEqual([series["feature"], series["bbox"]], ["plots/0", PLOT_BOX])
            self.assert_as_gdal(series, PLOT)

    def test_a_note_that_changes_within_its_box(self):
        for place in PLOT, WITHOUT_POND, {"type": "LineString", "coordinates": PLOT["coordinates"][0]}:
            revision = self.put("a%2Fb%20%26", place)
            self.assert_as_gdal(self.ask(f"memory=a%2Fb%20%26&revision={revision}").json, place)

    def test_a_note_is_of_its_space_on_each_page(self):
        self.put("twin", WITHOUT_POND)
        self.put("twin?space=farm", PLOT)
        self.put("private", PLOT)
        link, = self.ask("memory=twin&space=farm&limit=1", f"../{DAY}").json["links"]
        self.assert_as_gdal(self.server.ask("GET", link["href"].removeprefix(self.server.url)).json, PLOT)
        self.assert_as_gdal(self.ask("memory=twin", token=READER).json, PLOT)
        self.assertEqual(self.ask("memory=private", token=READER).status, 404)

    def test_the_picture_is_transparent_outside(self):
        west, south, east, north = PLOT_BOX
        for measure in "ndvi", "color":
            gdal.FileFromMemBuffer("/vsimem/plot.png", self.ask(f"feature=plots/0&f=png&measure={measure}").body)
            alpha = gdal.Open("/vsimem/plot.png").ReadAsArray()[3]
            down, across = numpy.divide(alpha.shape, (north - south, east - west))
            self.assertEqual([alpha[int((north - y) * down), int((x - west) * across)]
                              for x, y in ((15.093, 48.66), (15.098, 48.66), (15.1, 48.66))], [0, 255, 0])

    def test_of_two_tiles_the_one_with_more_of_the_outline_is_read(self):
        for name, west, east in ("most-of-the-box", 15.09, 15.098), ("most-of-the-plot", 15.098, 15.11):
            self.fields.add({**self.fields.items[0], "id": name, "geometry": rectangle(west, 48.65, east, 48.67),
                             "properties": {"datetime": "2025-05-05T10:00:00Z"}})
        value, = self.ask("feature=plots/0", "2025-05-05").json["values"]
        self.assertEqual([value["evidence"]["item"], value["warnings"]],
                         ["most-of-the-plot", ["the scene covers only a part of the outline"]])

    def test_a_place_smaller_than_a_pixel_has_a_warning(self):
        self.put("bed", rectangle(15.1, 48.66, 15.100001, 48.660001))
        value, = self.ask("memory=bed").json["values"]
        self.assertEqual(value["mean"], self.ask("bbox=15.1,48.66").json["values"][0]["mean"])
        self.assertIn("that the outline touches", value["warnings"][0])

    def test_look(self):
        self.put("plot", PLOT)
        for arguments in {"feature": "plots/0"}, {"memory": "plot", "feature": "", "radius_m": 100}:
            result = self.look(picture=True, **arguments)
            plots, series = result["structuredContent"]["sources"]
            self.assertEqual([plots["features"][0]["id"], series["picture"]["bbox"]], [0, PLOT_BOX])
            self.assert_as_gdal(series, PLOT)
            self.assertEqual(base64.b64decode(result["content"][1]["data"]), self.ask("feature=plots/0&f=png").body)
        self.put("spot", point(15.1, 48.66))
        self.assertEqual(self.look(memory="spot", radius_m=50), self.look(point=[15.1, 48.66], radius_m=50))

    def test_mistakes_are_explained(self):
        self.put("nowhere", None)
        for name, value, status, words in (
                ("feature", "0", 400, "such as parcels/17"), ("feature", "moon/0", 404, "/v1/sources lists"),
                ("feature", "plots/9", 404, "no feature with"), ("feature", "plots/1", 400, "no geometry"),
                ("memory", "nowhere", 400, "no place"), ("memory", "unknown", 404, "memory")):
            answer = self.ask(f"{name}={value}")
            self.assertEqual([answer.status, answer.json["error"]["param"]], [status, name])
            self.assertIn(words, answer.json["error"]["message"])
            self.assertIn(words, self.look(**{name: value})["content"][0]["text"])
        self.assertIn("only one of", self.ask("feature=plots/0&bbox=15,48").json["error"]["message"])
        self.assertTrue(self.look(feature="plots/0", point=[15, 48])["isError"])

    def test_a_field_may_be_named_memory(self):
        self.assertEqual(self.server.ask("GET", "/v1/sources/plots/items?memory=pond").json["numberReturned"], 1)


if __name__ == "__main__":
    unittest.main()
