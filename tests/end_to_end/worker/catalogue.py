"""A STAC API on loopback that serves real scenes, and answers as the recorded answers of Earth Search do.

    with Catalogue(days=["2020-02-09", "2020-02-14"]) as catalogue:
        settings = {"sources": [catalogue.source("sentinel-2"), catalogue.source("landsat")]}

As a program it prints its URL, and serves until it is ended. Its files lie below that URL too:

    catalogue.py [--address ADDRESS] [DAY...]

It has the collections sentinel-2-l2a (desert, around SENTINEL_BOX, 2020-02-19) and landsat-c2l2-sr (green land under
clouds, around LANDSAT_BOX, 2019-12-01). Each of `days` has a copy of both scenes, with the same pixels.
"""
import argparse
import copy
import datetime
import json
import os
import re
import signal
import urllib.parse

from stage import Site, shared

SENTINEL_BOX, LANDSAT_BOX = [-11.6, 24.6, -11.4, 24.8], [-75.2, 1.6, -75.0, 1.8]
COLLECTIONS = {"sentinel-2": "sentinel-2-l2a", "landsat": "landsat-c2l2-sr"}
SCENES = {"sentinel-2": ("S2A_29RKH_20200219", "item.json"), "landsat": ("LC08_008059_20191201", "SR_stac.json")}
NOT_FOUND = {"code": "NotFound", "description": "Not Found"}
INSTANT = r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)"
GEOJSON = "application/geo+json"


def moment(text):
    return datetime.datetime.fromisoformat(text if "T" in text else text + "T00:00:00Z")


def period_of(item):
    properties = item["properties"]
    return [moment(properties.get(name) or properties["datetime"]) for name in ("start_datetime", "end_datetime")]


def is_in_period(item, text):
    first, last = text.split("/") if "/" in text else (text, text)
    begins, ends = period_of(item)
    return (first in ("", "..") or moment(first) <= ends) and (last in ("", "..") or begins <= moment(last))


def boxes_meet(one, other):
    def spans(box):
        return [(box[0], box[2])] if box[0] <= box[2] else [(box[0], 180), (-180, box[2])]
    return one[1] <= other[3] and other[1] <= one[3] and any(
        a[0] <= b[1] and b[0] <= a[1] for a in spans(one) for b in spans(other))


def boxes_of(query):
    shape = query.get("intersects")
    if not shape:
        return [query.get("bbox", [-180, -90, 180, 90])]
    if shape["type"] == "Point":
        return [shape["coordinates"] * 2]
    return [min(ring) + max(ring) for ring, in shape["coordinates"]]


def matches(item, query):
    """Places are compared by their envelopes. Filters and queries have no effect."""
    return (item["collection"] in query.get("collections", [item["collection"]])
            and item["id"] in query.get("ids", [item["id"]])
            and any(boxes_meet(box, item["bbox"]) for box in boxes_of(query))
            and is_in_period(item, query.get("datetime", "../..")))


def complaint(query):
    if "bbox" in query and "intersects" in query:
        return "Expected bbox OR intersects, not both"
    ends = query.get("datetime", "").split("/")
    if "datetime" in query and not all(re.fullmatch(INSTANT + r"|\.\.|", end) for end in ends):
        return "datetime value is invalid, does not match RFC3339 format"
    if "datetime" in query and all(end in ("", "..") for end in ends):
        return "datetime value is invalid, at least one end of the interval must be closed"
    return None


def query_of_get(target):
    readers = {"bbox": lambda text: json.loads(f"[{text}]"), "intersects": json.loads, "limit": int,
               "collections": lambda text: text.split(","), "ids": lambda text: text.split(",")}
    return {name: readers.get(name, str)(value)
            for name, value in urllib.parse.parse_qsl(urllib.parse.urlsplit(target).query)}


def token_of(item):
    return f"{period_of(item)[0]:%Y-%m-%dT%H:%M:%S.%fZ},{item['id']},{item['collection']}"


class Catalogue(Site):
    """`api` is its URL. `items` may be changed at any time. `page_max` cuts the limit of a search."""

    def __init__(self, days=(), address="127.0.0.1", page_max=100):
        shared("raster")
        super().__init__(address=address)
        self.api, self.items, self.page_max = self.url + "/v1", [], page_max
        self.routes.update({"/v1": self.landing_page, "/v1/": self.landing_page, "/v1/search": self.search})
        for satellite in SCENES:
            for day in (None, *days):
                self.add(self.scene(satellite, day))

    def source(self, satellite, **more):
        """An entry of `sources`."""
        return {"name": satellite, "kind": "stac", "preset": satellite, "url": self.api,
                "collection": COLLECTIONS[satellite], "assets_from": [self.api + "/files/"], **more}

    def rewritten(self, document):
        """A copy of a recorded answer in which each address that could be fetched leads here."""
        text = re.sub(r'("href": ")https?://[^/"]+/v1\b', lambda found: found[1] + "@API@", json.dumps(document))
        return json.loads(re.sub(r'("href": ")https?://', r"\1@API@/files/", text).replace("@API@", self.api))

    def scene(self, satellite, day=None):
        """The real item, whose files are served from now on; or its copy for another day. It is not yet added."""
        folder, name = SCENES[satellite]
        with open(shared("raster", folder, name)) as file:
            text = file.read()
        if day:
            real_day = json.loads(text)["properties"]["datetime"][:10]
            text = text.replace(real_day, day).replace(real_day.replace("-", ""), day.replace("-", ""))
        item = self.rewritten(json.loads(text))
        for name in os.listdir(shared("raster", folder)):
            for asset in item["assets"].values():
                if asset["href"].startswith(self.url) and asset["href"].endswith(("/" + name, "_" + name)):
                    self.routes[asset["href"][len(self.url):]] = shared("raster", folder, name)
        return item

    def add(self, item):
        item = copy.deepcopy(item)
        self.items.append(item)
        collection = {"type": "Collection", "stac_version": "1.0.0", "id": item["collection"], "links": []}
        path = "/v1/collections/" + item["collection"]
        self.routes[path] = lambda exchange: exchange.reply(200, collection)
        self.routes[f"{path}/items/{item['id']}"] = lambda exchange: exchange.reply(
            *((200, item, GEOJSON) if item in self.items else (404, NOT_FOUND)))
        return item

    def landing_page(self, exchange):
        with open(shared("stac", "landing.reply.json")) as file:
            exchange.reply(200, self.rewritten(json.load(file)))

    def search(self, exchange):
        """The newest come first. Each page that has items has a next link, so that the last page is empty."""
        query = json.loads(exchange.body) if exchange.command == "POST" else query_of_get(exchange.path)
        if complaint(query):
            return exchange.reply(400, {"code": "BadRequest", "description": complaint(query)})
        found = sorted((item for item in self.items if matches(item, query)), key=token_of, reverse=True)
        limit = min(query.get("limit", 10), self.page_max)
        page = [item for item in found if "next" not in query or token_of(item) < query["next"]][:limit]
        links = [self.next_link(exchange, query, token_of(page[-1]))] if page else []
        exchange.reply(200, {
            "type": "FeatureCollection", "stac_version": "1.0.0", "stac_extensions": [],
            "context": {"limit": limit, "matched": len(found), "returned": len(page)},
            "numberMatched": len(found), "numberReturned": len(page), "features": page,
            "links": links + [{"rel": "root", "type": "application/json", "href": self.api}]}, GEOJSON)

    def next_link(self, exchange, query, token):
        link = {"rel": "next", "title": "Next page of Items", "method": exchange.command, "type": GEOJSON,
                "href": self.api + "/search"}
        if exchange.command == "POST":
            return {**link, "merge": False, "body": {**query, "next": token}}
        asked = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(exchange.path).query))
        return {**link, "href": link["href"] + "?" + urllib.parse.urlencode({**asked, "next": token})}


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--address", default="127.0.0.1")
    parser.add_argument("days", nargs="*", metavar="DAY")
    arguments = parser.parse_args()
    with Catalogue(arguments.days, arguments.address) as catalogue:
        print(catalogue.api, flush=True)
        signal.pause()


if __name__ == "__main__":
    main()
