"""Makes files of maps for the tests, and reads all pages of a source."""
import json
import os
import subprocess
import urllib.parse


def point(x, y):
    return {"type": "Point", "coordinates": [x, y]}


def feature(geometry, id=None, /, **properties):
    return {"type": "Feature", "geometry": geometry, "properties": properties, **({} if id is None else {"id": id})}


def geojson(*features, **members):
    return json.dumps({"type": "FeatureCollection", **members, "features": features}).encode()


def write(folder, name, content):
    path = os.path.join(folder, name)
    with open(path, "wb") as file:
        file.write(content if isinstance(content, bytes) else content.encode())
    return path


def convert(origin, folder, name, *options):
    """The format is that of the name's extension."""
    path = os.path.join(folder, name)
    subprocess.run(["ogr2ogr", *options, path, origin], check=True, capture_output=True)
    return path


def from_wkt(shapes, folder, name, *options):
    """`shapes` has the WKT for each value of the field `name`."""
    table = write(folder, "shapes.csv", "name,WKT\n" + "".join(f'{key},"{wkt}"\n' for key, wkt in shapes.items()))
    return convert(table, folder, name, "-oo", "KEEP_GEOM_COLUMNS=NO", *options)


def source(name, path=None, **more):
    return {"name": name, "kind": "vector", **({"path": path} if path else {}), **more}


def pages(server, path, **query):
    if isinstance(query.get("bbox"), (list, tuple)):
        query["bbox"] = ",".join(map(repr, query["bbox"]))
    path += "?" + urllib.parse.urlencode(query)
    while path:
        answer = server.ask("GET", path)
        assert answer.status == 200, answer
        page = answer.json
        assert page["numberReturned"] == len(page["features"]), answer
        yield page
        path = next((link["href"].removeprefix(server.url) for link in page["links"] if link["rel"] == "next"), None)


def features(server, source_name, /, **query):
    return [found for page in pages(server, f"/v1/sources/{source_name}/items", **{"limit": 1000, **query})
            for found in page["features"]]


def values(server, source_name, field="name", /, **query):
    return sorted(found["properties"][field] for found in features(server, source_name, **query))


def listed(server, name):
    return next(entry for entry in server.ask("GET", "/v1/sources").json["sources"] if entry["name"] == name)
