"""owslib_reader.py COLLECTION ID WEST SOUTH EAST NORTH - prints as JSON what OWSLib finds at the server."""
import json
import os
import sys
import urllib.parse

from owslib.ogcapi.features import Features

collection, one_id, *box = sys.argv[1:]
service = Features(os.environ["MEMORIES_SERVER_URL"] + "/ogc",
                   headers={"Authorization": "Bearer " + os.environ["MEMORIES_SERVER_TOKEN"]})


def ids(**query):
    """OWSLib leaves the pages to its caller."""
    while True:
        page = service.collection_items(collection, **query)
        yield from (feature["id"] for feature in page["features"])
        following = [link["href"] for link in page["links"] if link["rel"] == "next"]
        if not following:
            return
        query["after"], = urllib.parse.parse_qs(urllib.parse.urlsplit(following[0]).query)["after"]


print(json.dumps({
    "collections": service.feature_collections(),
    "openapi": service.api()["openapi"],
    "classes": len(service.conformance()["conformsTo"]),
    "matched": service.collection_items(collection)["numberMatched"],
    "all": list(ids(limit=1000)),
    "in_box": list(ids(limit=500, bbox=box)),
    "one": service.collection_item(collection, one_id)["properties"],
}))
