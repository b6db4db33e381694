"""Finding scenes in catalogues that behave in all the ways that real ones do."""
import contextlib
import datetime
import itertools
import json
import subprocess
import unittest
import urllib.parse

from catalogue import NOT_FOUND, Catalogue, query_of_get
from stage import Site, Worker, server_with, shared

SOURCE_COUNT = 40


def setUpModule():
    """Sources remember things, so each case takes an unused one, with a path of its own at the site."""
    global site, server, numbers
    stack = contextlib.ExitStack()
    unittest.addModuleCleanup(stack.close)
    site, numbers = stack.enter_context(Site()), iter(range(SOURCE_COUNT))
    sources = [{"name": f"s{number}", "kind": "stac", "url": f"{site.url}/s{number}/", "preset": "sentinel-2",
                "collection": "c", "cloud_cover_max": 50} for number in range(SOURCE_COUNT)]
    server = stack.enter_context(server_with({"sources": sources}))


def item(day, name=None, **properties):
    """A triangle in the box from 0,0 to 2,2, so many days after 2020-01-01."""
    moment = datetime.datetime(2020, 1, 1, 10) + datetime.timedelta(day)
    return {"type": "Feature", "id": name or f"day-{day}", "collection": "c", "bbox": [0, 0, 2, 2], "assets": {},
            "geometry": {"type": "Polygon", "coordinates": [[[0, 0], [2, 0], [0, 2], [0, 0]]]},
            "properties": {"datetime": moment.isoformat() + "Z", **properties}}


def page(items, link=None):
    return {"type": "FeatureCollection", "features": items, "links": [{"rel": "next", **link}] if link else []}


def query_of(exchange):
    return json.loads(exchange.body) if exchange.command == "POST" else query_of_get(exchange.path)


def paged(items, size):
    """Ignores filters and order."""
    def search(exchange):
        first = int(query_of(exchange).get("from", 0))
        exchange.reply(200, page(items[first:first + size], first + size < len(items) and {
            "href": f"?from={first + size}"}))
    return search


def names(*days):
    return [f"day-{day}" for day in days]


class Searching(unittest.TestCase):
    def serve(self, search, path="/search"):
        self.name = f"s{next(numbers)}"
        site.routes[f"/{self.name}{path}"] = search

    def serve_in_turn(self, *replies):
        left = iter(replies)
        self.serve(lambda exchange: exchange.reply(*next(left)))

    @property
    def seen(self):
        return [seen for seen in site.seen if seen[1].startswith(f"/{self.name}/")]

    def ask(self, status=200, **parameters):
        answer = server.ask("GET", f"/v1/sources/{self.name}/items?" + urllib.parse.urlencode(parameters))
        self.assertEqual(answer.status, status, answer)
        return answer.json

    def ids(self, **parameters):
        """Of all pages."""
        answer = self.ask(**parameters)
        found = [feature["id"] for feature in answer["features"]]
        return found + (self.ids(**{**parameters, "after": answer["after"]}) if answer["links"] else [])

    def refusal(self, code, words, **parameters):
        error = self.ask(502, **parameters)["error"]
        self.assertEqual(error["code"], code, error)
        self.assertIn(words, error["message"])

    def description(self):
        return next(one for one in server.ask("GET", "/v1/sources").json["sources"] if one["name"] == self.name)

    def test_request(self):
        self.serve(paged([item(0)], 9))
        self.ask(bbox="178,-1,179.5,1", datetime="2020-01-01/2020-01-31")
        self.ask(bbox="0.1,0.2", datetime="2020-01-01T10:00:00.5+01:00/..")
        box, point = (json.loads(seen[3]) for seen in self.seen)
        self.assertEqual((box["collections"], box["bbox"], box["datetime"], box["query"], box["sortby"][0]), (
            ["c"], [178, -1, 179.5, 1], "2020-01-01T00:00:00Z/2020-02-01T00:00:00Z", {"eo:cloud_cover": {"lte": 50}},
            {"field": "properties.datetime", "direction": "desc"}))
        self.assertEqual((point["intersects"], point["datetime"]),
                         ({"type": "Point", "coordinates": [0.1, 0.2]}, "2020-01-01T09:00:00Z/.."))

    def test_a_box_across_180_is_cut_there(self):
        self.serve(paged([item(0)], 9))
        for west, sent in ((179, 179), (180, 179.999999)):
            self.ask(bbox=f"{west},-1,-179.5,1")
            query = json.loads(self.seen[-1][3])
            self.assertNotIn("bbox", query)
            self.assertEqual(query["intersects"], {"type": "MultiPolygon", "coordinates": [
                [[[sent, -1], [180, -1], [180, 1], [sent, 1], [sent, -1]]],
                [[[-180, -1], [-179.5, -1], [-179.5, 1], [-180, 1], [-180, -1]]]]})

    def test_filters_and_order_are_ignored(self):
        lasting = item(0, "lasting", datetime=None, start_datetime="2019-01-01T00:00:00Z", end_datetime="2021-01-01")
        self.serve(paged([item(3), item(2), item(40), item(5, **{"eo:cloud_cover": 51}), {**item(6), "collection": "d"},
                          lasting, None, {"id": "timeless"}, item(4, "a"), item(3), item(9), item(4, "b")], 2))
        self.assertEqual(self.ids(limit=1, datetime="2020-01-02/2020-01-31"),
                         ["day-9", "b", "a", "day-3", "day-2", "lasting"])
        self.assertEqual(self.ask(bbox="0.5,0.5,1.5,1.5", limit=1)["numberMatched"], 7)
        self.assertEqual(self.ids(bbox="1.5,1.5,2,2"), [])
        self.assertEqual(server.ask("GET", f"/v1/sources/{self.name}/items/day-9").json["id"], "day-9")
        self.assertEqual(server.ask("GET", f"/v1/sources/{self.name}/items/day-6").status, 404)

    def test_a_sorted_catalogue_is_read_no_further_than_needed(self):
        self.serve(paged([item(day) for day in range(99, 0, -1)], 20))
        for _ in range(2):
            self.assertEqual([feature["id"] for feature in self.ask(limit=2)["features"]], names(99, 98))
        self.assertEqual(len(self.seen), 1)

    def test_scenes_of_one_time_on_two_pages(self):
        self.serve(paged([item(day) for day in range(9, 1, -1)] + [item(1, name) for name in "abc"] + [item(0)], 10))
        self.assertEqual(self.ids(limit=9), names(*range(9, 1, -1)) + ["c", "b", "a", "day-0"])

    def test_many_tiles_of_one_time(self):
        self.serve(paged([item(day, f"{day}-{tile:02}") for day in (3, 2, 1) for tile in range(60)], 100))
        self.assertEqual((self.ask(limit=1)["features"][0]["id"], len(self.seen)), ("3-59", 1))

    def test_footprints_with_long_edges(self):
        def rectangle(name, east, north):
            ring = [[-east, -north], [east, -north], [east, north], [-east, north], [-east, -north]]
            return {**item(0, name), "bbox": ring[0] + ring[2], "geometry": {"type": "Polygon", "coordinates": [ring]}}

        self.serve(paged([rectangle("world", 179.9, 80), rectangle("across-180", 179.5, 0.5)], 9))
        self.assertEqual((self.ids(bbox="10,0"), self.ids(bbox="179.95,0")), (["world"], ["across-180"]))

    def test_next_by_post(self):
        link = {"href": "search", "method": "POST"}
        self.serve_in_turn((200, page([item(3)], {**link, "merge": True, "body": {"token": "a", "limit": 1}})),
                           (200, page([], {**link, "body": {"token": "b"}})),
                           (200, page([item(2)], {**link, "href": "search?page=4"})), (200, page([item(1)])))
        self.assertEqual(self.ids(), names(3, 2, 1))
        first, merged, replaced, repeated = (json.loads(seen[3]) for seen in self.seen)
        self.assertEqual((merged, replaced, repeated), ({**first, "token": "a", "limit": 1}, {"token": "b"}, first))

    def test_links_that_never_end(self):
        tokens = itertools.count()
        for items, link, count in (([item(1)], lambda: "search", 2), ([item(1)], lambda: f"?{next(tokens)}", 2),
                                   ([], lambda: f"?{next(tokens)}", 5)):
            self.serve(lambda exchange: exchange.reply(200, page(items, {"href": link()})))
            site.routes[f"/{self.name}/collections/c"] = lambda exchange: exchange.reply(200, {})
            self.assertEqual(self.ids(), [one["id"] for one in items])
            self.assertEqual(sum("search" in seen[1] for seen in self.seen), count)

    def test_more_pages_than_one_request_reads(self):
        self.serve(paged([item(day) for day in range(200)], 1))
        self.refusal("too_many_items", "shorter datetime")

        def search(exchange):
            last = query_of(exchange).get("datetime", "../9")[3:]
            first = int(query_of(exchange).get("from", sum(one["properties"]["datetime"] > last for one in cloudy)))
            exchange.reply(200, page(cloudy[first:first + 1], first < 120 and {"href": f"?from={first + 1}"}))

        cloudy = [item(day, **{"eo:cloud_cover": 0 if day in (110, 21, 3) else 90}) for day in range(120, 0, -1)]
        self.serve(search)
        self.assertEqual(self.ask()["numberReturned"], 1)
        self.assertEqual(self.ids(), names(110, 21, 3))

    def test_links_that_cannot_be_followed(self):
        with Site() as other:
            self.serve_in_turn((200, page([item(1)], {"href": other.url + "/search"})))
            self.refusal("out_of_reach", other.url)
            self.assertEqual(other.seen, [])
        self.serve_in_turn((200, page([item(1)], {"href": "search", "method": "POST", "headers": {"Page": "2"}})))
        self.refusal("bad_catalogue", "headers")

    def test_catalogues_that_refuse_some_forms(self):
        for path, status, takes in (("/search", 400, lambda exchange: "sortby" not in query_of(exchange)),
                                    ("/search", 405, lambda exchange: exchange.command == "GET"),
                                    ("/collections/c/items", 404, lambda exchange: True)):
            self.serve(lambda exchange: exchange.reply(200 if takes(exchange) else status, page([item(1)])), path)
            self.assertEqual(self.ids(), names(1))
            before = len(self.seen)
            self.assertEqual(self.ids(bbox="0.5,0.5,0.6,0.6"), names(1))
            self.assertEqual(len(self.seen), before + 1)
            self.assertRegex(self.seen[-1][1] + self.seen[-1][3].decode(), "0.5(,|%2C)0.5")

    def test_an_id_stays_a_value(self):
        self.serve(lambda exchange: exchange.reply(200 if exchange.command == "GET" else 405, page([item(1)])))
        name = '../x?a=b&c#"'
        answer = server.ask("GET", f"/v1/sources/{self.name}/value?bbox=1,1&item={urllib.parse.quote(name)}")
        self.assertEqual(answer.status, 404)
        self.assertEqual(query_of_get(self.seen[-1][1])["ids"], [name])

    def test_failures_that_pass(self):
        self.serve_in_turn((429, {}, "text/plain", {"Retry-After": "0"}), (503, {}), (200, page([item(1)])))
        self.assertEqual(self.ids(), names(1))

    def test_failures_that_stay(self):
        self.serve_in_turn(*[(500, {"description": "out of order"})] * 4,
                           (429, {}, "text/plain", {"Retry-After": "3600"}),
                           (200, b"<html>"), (200, {"features": 1}), (200, page([item(1)])))
        self.refusal("catalogue_failed", "500: out of order")
        self.assertEqual(self.description()["status"], "failing")
        self.refusal("catalogue_failed", "429")
        self.refusal("bad_catalogue", "FeatureCollection")
        self.refusal("bad_catalogue", "FeatureCollection")
        self.assertEqual(self.ids(), names(1))
        self.assertEqual(self.description()["status"], "ok")

    def test_unknown_collection(self):
        for reply in ((200, page([])), (404, NOT_FOUND)):
            self.serve(lambda exchange: exchange.reply(*reply))
            self.refusal("unknown_collection", 'no collection "c"')

    def test_nothing_found_where_collections_have_no_pages(self):
        self.serve(lambda exchange: exchange.reply(200, page([] if "bbox" in query_of(exchange) else [item(1)])))
        self.assertEqual(self.ids(bbox="5,5,6,6"), [])

    def test_description(self):
        self.serve(None)
        self.assertEqual(self.description()["measures"][0],
                         {"name": "ndvi", "formula": "normalized_difference", "bands": ["nir", "red"]})
        self.assertEqual(self.seen, [])


class Recorded(unittest.TestCase):
    def test_answers_of_earth_search(self):
        def read(name):
            with open(shared("stac", name + ".json")) as file:
                return catalogue.rewritten(json.load(file))

        def replay(*files):
            replies = [read(name) for name in files]
            catalogue.routes["/v1/search"] = lambda exchange: exchange.reply(200, replies["next" in query_of(exchange)])

        def features(source, query):
            answer = worker.ask("GET", f"/v1/sources/{source}/items?{query}")
            self.assertEqual(answer.status, 200, answer)
            return answer.json["features"]

        with Catalogue() as catalogue, Worker({"sources": [
                catalogue.source("sentinel-2"), catalogue.source("landsat", collection=None),
                catalogue.source("sentinel-2", name="c1", collection=None, cloud_cover_max=40)]}) as worker:
            replay("point-page1.reply", "point-page2.reply")
            sentinel, = features("sentinel-2", "bbox=-105.1019,40.1672&datetime=2023-10-08")
            self.assertEqual(json.loads(catalogue.seen[-1][3]), read("point-page2.request")["body"])
            self.assertEqual((sentinel["id"], sentinel["properties"]), ("S2A_13TDE_20231008_0_L2A", {
                "datetime": "2023-10-08T18:02:55.276000Z", "platform": "sentinel-2a", "eo:cloud_cover": 0.000299}))
            self.assertRegex(sentinel["assets"]["nir"]["href"], "/B08.tif$")
            self.assertRegex(features("landsat", "")[0]["assets"]["nir08"]["href"], "^s3://.*SR_B5.TIF$")
            self.assertIn("may charge for downloads",
                          worker.ask("GET", "/v1/sources/landsat/value?bbox=-105.1,40.2").json["error"]["message"])

            replay("mixed.reply", "point-page2.reply")
            self.assertEqual([feature["id"] for feature in features("c1", "")],
                             ["S2B_T20EPT_20250731T131905_L2A", "S2B_T24MVV_20250731T130245_L2A"])

            replay("c1-items")
            self.assertEqual([feature["id"][11:19] for feature in features("c1", "bbox=-106,40")],
                             ["20240415", "20240405"])

            crossing = read("antimeridian.item")
            catalogue.routes["/v1/search"] = lambda exchange: exchange.reply(200, page([crossing]))
            for box, count in (("179.9,-17,-179.9,-16.9", 1), ("-179.8,-17", 1), ("179.5,-17", 1), ("0,-17", 0)):
                self.assertEqual(len(features("sentinel-2", "bbox=" + box)), count, box)


class Settings(unittest.TestCase):
    def test_a_mistake_is_named(self):
        worker = Worker({"sources": [{"name": "s", "kind": "stac", "url": site.url, "preset": "landsat",
                                      "measures": {"m": {"formula": "band", "bands": []}}}]})
        with worker.directory:
            ended = subprocess.run([*worker.command, "--check"], capture_output=True, text=True)
        self.assertNotEqual(ended.returncode, 0)
        self.assertIn("sources[0].measures.m.bands", ended.stderr)


if __name__ == "__main__":
    unittest.main()
