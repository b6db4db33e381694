"""The page's panel of a place, in Chromium, with a real worker and the made-up scenes of fields.py."""
import json
import os
import re
import tempfile
import threading
import unittest
import urllib.parse

from fields import COLLECTION, HAIL_DAY, PARCELS, PLOT, SUMMER, Fields
from stage import server_with
from browser import END, ENTER, ESCAPE, HOME, LEFT, RIGHT, TAB, UP
from harness import PATIENCE_S, TOKEN
from page_case import HOSTILE, TELEPHONE, PageCase, point

WIDE = (1440, 860)
PARCEL_17 = "feature=parcels/1"
DAYS = list(SUMMER)
GAPS = [day for day in DAYS if SUMMER[day][-1] == 1]
HAIL = {"id": "hail", "text": "Hail at about four; a third of the maize is down.", "place": point(15.1, 48.66),
        "time": f"{HAIL_DAY}T14:00:00Z", "tags": {"parcel": "17"}}
NOTES = [
    HAIL,
    {"id": "sown", "text": "Maize sown, an early variety", "place": point(15.098, 48.6585), "time": "2026-04-22"},
    {"id": "expert", "text": "The insurer's expert has come", "place": point(15.102, 48.6615), "time": "2026-06-21"},
    {"id": "bought", "text": "Bought from the parish", "place": point(15.102, 48.6585), "time": "2019-03-01"},
    {"id": "hay", "text": "Second cut: 31 bales", "place": point(15.107, 48.66), "time": "2026-07-12"},
    {"id": "barley", "text": "Barley is in", "place": point(15.093, 48.66), "time": "2026-07-14"},
]
WELL = [15.1, 48.6645]
ODD_FIELDS = {"<b>name": HOSTILE, "depth": None, "register": 2 ** 53 + 1}


def write_wells(directory):
    """A point, and a district too large to be looked at, with hostile names and values."""
    district = {"type": "Polygon", "coordinates": [[[15, 48.664], [16, 48.664], [16, 49], [15, 49], [15, 48.664]]]}
    for name, geometry in ("wells", point(*WELL)), ("districts", district):
        with open(os.path.join(directory, f"{name}.geojson"), "w") as file:
            json.dump({"type": "Feature", "geometry": geometry, "properties": ODD_FIELDS}, file)
        yield {"name": name, "kind": "vector", "path": file.name, "title": f"<i>{name}"}


class PlaceCase(PageCase):
    def setUp(self):
        super().setUp()
        self.need_map()

    def visit(self, notes=()):
        super().visit(notes)
        self.browser.wait_for("$('#notes.with-sources')")
        self.browser.value("new Promise(done => requestAnimationFrame(done))")

    def choose(self, selector, key):
        self.browser.value("$(arguments[0]).focus()", selector)
        self.browser.press(key)

    def fields(self, selector):
        return dict(zip(self.browser.texts(f"{selector} dt"), self.browser.texts(f"{selector} dd")))

    def wait_for_picture(self, part=""):
        self.browser.wait_for("$('#picture canvas')?.ariaLabel.includes(arguments[0])", part)

    def asked_places(self):
        """Of the series."""
        queries = [urllib.parse.parse_qs(url.partition("?")[2]) for url in self.requested() if "/value?" in url]
        return {(name, *query[name]) for query in queries for name in ("bbox", "feature", "memory") if name in query}


class Parcels(PlaceCase):
    @classmethod
    def setUpClass(cls):
        cls.fields_site = cls.enterClassContext(Fields())
        measures = {"ndvi": {"formula": "normalized_difference", "bands": ["nir", "red"]},
                    "infrared": {"formula": "band", "bands": ["nir"]},
                    "color": {"formula": "color", "bands": ["red", "green", "blue"]}}
        cls.server = cls.enterClassContext(server_with({"sources": [
            {"name": "parcels", "kind": "vector", "path": PARCELS, "title": "Parcels"},
            cls.fields_site.source(title="Sentinel-2", measures=measures)]}))
        cls.start_browser()

    def values(self, place, measure="ndvi"):
        """What the API says, by day."""
        path = f"/v1/sources/sentinel-2/value?measure={measure}&limit=50&{place}"
        return {value["datetime"][:10]: value for value in self.server.ask("GET", path).json["values"]}

    def test_click_in_a_parcel_shows_its_summer(self):
        self.browser.emulate(*WIDE)
        self.visit(NOTES)
        self.expect_text(".map-hint", "Click a place")
        self.browser.wait_for("$('.leaflet-backdrop-pane canvas')")
        self.picture("place-before")
        self.browser.click_at("#map", 0, 25)
        self.expect_text("#series-state", f"{len(DAYS)} scenes, {len(GAPS)} without a clear pixel · 1 note of other")
        self.assertEqual(self.fields("#features"), {"parcel": "17", "owner": "North farm", "crop": "maize"})
        self.assertEqual(self.asked_places(), {("feature", "parcels/1")})

        # Each point's height is its mean, by the axis's own labels. A gap has no point, and no line crosses it.
        values = self.values(PARCEL_17)
        (low, low_y), *_, (high, high_y) = self.browser.value(
            "$$('#plot .number').map(text => [+text.textContent, +text.getAttribute('y')])")
        drawn = self.browser.value("$$('#plot circle').map(circle => [circle.cx, circle.cy].map(c => c.baseVal.value))")
        for (_, y), day in zip(drawn, [day for day in DAYS if day not in GAPS], strict=True):
            self.assertAlmostEqual(low + (y - low_y) / (high_y - low_y) * (high - low), values[day]["mean"], 3)
        self.assertEqual(self.browser.value("$$('#plot .line').map(line => line.points.length)"), [2, 3, 5])
        self.assertEqual(len(self.browser.texts("#plot .no-value")), len(GAPS))
        self.assertEqual(len(self.browser.texts("#plot .doubtful")), 1)

        width = self.browser.value("$('#plot').clientWidth")
        self.browser.click_at("#plot", round(drawn[5][0] - width / 2))
        self.wait_for_picture("Jun 27")
        value = values["2026-06-27"]
        self.expect_text("#scene-value", f"{value['mean']:.2f} ± {value['deviation']:.2f}")
        self.browser.click("#place-zoom")
        self.browser.click(".plot-note:last-child")
        self.expect_text(".selected .id", "hail")
        self.picture("place")
        self.browser.click(".plot-note:last-child")
        self.expect_text(".selected .id", "expert")

        # The picture lies on the parcel's outline.
        picture, outline = self.browser.value("""[$('#map .leaflet-image-layer'), $('#map path[stroke-dasharray]')]
            .map(element => element.getBoundingClientRect()).map(box => [box.left, box.top, box.right, box.bottom])""")
        for one, other in zip(picture, outline):
            self.assertAlmostEqual(one, other, delta=4)

        self.browser.click("#evidence summary")
        evidence = self.fields("#evidence")
        self.assertEqual([evidence["Scene"], evidence["Collection"]], [value["evidence"]["item"], COLLECTION])
        self.assertEqual(evidence["Files"].split(), [*value["evidence"]["assets"], value["evidence"]["mask"]["url"]])
        self.assertIn("-0.1", evidence["Offset"])
        for scheme in "light", "dark":
            self.browser.emulate(*WIDE, scheme=scheme)
            self.check_contrast(scheme)
        self.picture("place-dark")

    def test_outline_of_a_note_is_measured(self):
        self.browser.emulate(*WIDE)
        track = {"type": "LineString", "coordinates": [[15.092, 48.66], [15.1, 48.66]]}
        self.visit([{"id": "plot", "text": "The leased plot", "place": PLOT},
                    {"id": "track", "text": "The track", "place": track}])
        for number, name in enumerate(("plot", "track"), 1):
            self.browser.click(f".note:nth-child({number}) .note-text")
            self.browser.click(".look")
            value = self.values(f"memory={name}&space={self.space}")[DAYS[-1]]
            self.expect_text("#scene-pixels", f"of {value['pixels']:,} pixels")
            self.expect_text("#scene-value", f"{value['mean']:.2f} ±")
            self.expect_text("#place-area", "The outline of the note")
            self.wait_for_picture()
            self.browser.click("#place-zoom")
            self.picture(f"place-{name}")

    def test_keyboard_reaches_scenes_measures_and_notes(self):
        self.visit(NOTES[:2])
        self.search("hail")
        self.expect_text("#summary", "1 match")
        self.tab_to("Hail")
        self.browser.press(ENTER)
        self.tab_to("Look")
        self.browser.press(ENTER)
        self.expect_text("#series-state", f"{len(DAYS) - 1} scenes")  # within 60 days of the note
        self.tab_to("Scene")
        self.browser.press(HOME + RIGHT + RIGHT)
        self.expect_text("#scene-value", "No clear pixel")
        self.assertRegex(self.browser.value("document.activeElement.ariaValueText"), "^May 13.*No clear pixel$")
        self.browser.press(LEFT)
        self.wait_for_picture("ndvi, May 3")
        self.picture("place-medium")

        # The legend has the picture's colours: the parcel's middle is as its ramp is at the mean.
        self.expected_complaints = ["willReadFrequently"]
        color, ramp, ends = self.browser.value("""[
            (canvas => [...canvas.getContext('2d').getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data])(
                $('#picture canvas')),
            getComputedStyle($('#legend-ramp'), '::before').backgroundImage,
            $$('#legend-ends span').map(span => +span.textContent)]""")
        stops = [json.loads(f"[{stop}]") for stop in re.findall(r"rgb\((.*?)\)", ramp)]
        mean = self.values("bbox=15.1,48.66")["2026-05-03"]["mean"]
        index, part = divmod((mean - ends[0]) / (ends[-1] - ends[0]) * (len(stops) - 1), 1)
        for shown, one, other in zip(color, stops[int(index)], stops[int(index) + 1]):
            self.assertAlmostEqual(shown, one + part * (other - one), delta=15)

        self.browser.press(TAB + ENTER)  # a note that the search has left out
        self.expect_text(".selected .id", "sown")
        self.tab_to("Picture")
        self.browser.press("c")
        self.wait_for_picture("color, May 3")
        self.assertFalse(self.browser.is_shown("#legend"))
        self.choose("#measure", "i")
        self.expect_text("#scene-value", f"{self.values(PARCEL_17, 'infrared')['2026-08-06']['mean']:.2f} ±")
        self.browser.press(ESCAPE)
        self.browser.wait_for("$('#place').hidden && !$('#map .leaflet-image-layer, #map path[stroke-dasharray]')")
        self.assertTrue(self.browser.value("$('#notes').contains(document.activeElement)"))

    def test_telephone_begins_at_the_parcels(self):
        self.browser.emulate(*TELEPHONE, telephone=True)
        self.visit()
        self.store(NOTES)
        self.browser.wait_for("$('.leaflet-backdrop-pane canvas')")
        self.browser.click_at("#map")
        self.expect_text("#features", "North farm")
        self.expect_text("#series-state", f"{len(DAYS)} scenes")
        self.wait_for_picture()
        self.check_width("place-telephone")
        self.browser.value("($('#evidence').open = true, $('#series').scrollIntoView())")
        self.check_width("place-telephone-plot")
        self.browser.value("$('#scene').scrollIntoView()")
        self.check_width("place-telephone-scene")


class Troubles(PlaceCase):
    @classmethod
    def setUpClass(cls):
        cls.site, directory = cls.enterClassContext(Fields()), cls.enterClassContext(tempfile.TemporaryDirectory())
        cls.site.routes["/v1/collections/empty"] = lambda exchange: exchange.reply(200, {"id": "empty"})
        for year in range(1990, 2028):
            cls.site.add({**cls.site.items[0], "id": f"spring-{year}", "collection": "years",
                          "properties": {"datetime": f"{year}-04-23T10:00:00Z"}})
        cls.server = cls.enterClassContext(server_with({"sources": [
            *write_wells(directory), cls.site.source(),
            *(cls.site.source(name=name, collection=name) for name in ("empty", "years"))]}))
        cls.start_browser()

    def test_loading_failing_and_empty_sources_have_words(self):
        def refuse(exchange):
            released.wait(PATIENCE_S)
            exchange.reply(500, {"code": "Broken", "description": HOSTILE})

        released, self.site.routes["/v1/search"] = threading.Event(), refuse
        self.addCleanup(released.set)
        self.expected_complaints = ["502", "503"]
        self.visit([{**HAIL, "place": point(WELL[0] + 0.001, WELL[1])}])
        self.browser.value("$('#map').focus()")
        self.browser.press(ENTER)
        self.expect_text("#series-state", "Loading scenes")
        self.expect_text("#features", "Nearby")
        self.assertEqual(self.browser.texts("#features h3"), ["<i>wells", "<i>districts"])
        self.assertEqual(self.fields("#features"), {"<b>name": HOSTILE, "depth": "–", "register": "9007199254740993"})
        self.expect_text("#place-area", "100 × 100 m around the point")
        released.set()
        self.expect_text("#series-state .notice", "500")
        self.picture("place-failure")
        self.assertEqual(self.browser.value("[document.title, $('main img, main script, b, i')]"), ["Memories", None])

        self.site.routes["/v1/search"] = self.site.search
        del self.site.routes[f"/v1/files/{self.site.items[len(DAYS) - 1]['id']}/B04.tif"]
        self.browser.click("#series-state button")
        self.expect_text("#series-state", f"{len(GAPS)} without a clear pixel · 1 could not be read")
        self.wait_for_picture("Aug 6")
        self.tab_to("Scene")
        self.browser.press(END)
        self.expect_text("#picture .notice", "404")
        self.picture("place-unread")
        self.choose("#satellite", END)
        self.expect_text("#series-state", "36 scenes")
        self.browser.click("#earlier")
        self.expect_text("#series-state", "38 scenes")
        self.assertFalse(self.browser.is_shown("#earlier"))
        self.picture("place-years")
        self.choose("#satellite", UP)
        self.expect_text("#series-state", "No scene of this place")
        self.assertFalse(self.browser.is_shown("#plot, #scene, #map .leaflet-image-layer"))
        self.browser.click_at("#map", 0, 100)
        self.expect_text("#features", "Nothing at this place")
        self.picture("place-empty")

        self.server.worker.stop()
        self.browser.open(f"{self.server.url}/ui#token={TOKEN}")
        self.browser.element(".map-hint")
        self.browser.click_at("#map")
        self.expect_text("#place-state .notice", "worker")
        self.picture("place-without-worker")
        self.server.worker.start(self.server.worker.port)
        self.browser.click("#place-state button")
        self.expect_text("#features", "Nothing at this place")


if __name__ == "__main__":
    unittest.main()
