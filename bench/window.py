"""Measures NDVI over boxes of a generated scene: by the worker, and by GDAL with NumPy. Prints a table in Markdown."""
import argparse
import http.client
import http.server
import importlib
import json
import os
import random
import re
import statistics
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

SIDE, PIXEL_M, WEST_M, NORTH_M, SYSTEM = 4096, 10, 480000, 5300000, "EPSG:32633"
COARSENESS = {"nir": 1, "red": 1, "scl": 2}
# The layout of Earth Search's files, GDAL's default one, and a file that is not optimised.
LAYOUTS = {"tiles of 1,024": "-of COG -co BLOCKSIZE=1024 -co COMPRESS=DEFLATE -co PREDICTOR=YES -co OVERVIEWS=NONE",
           "tiles of 512": "-of COG -co COMPRESS=LZW -co RESAMPLING=NEAREST",
           "strips": "-of GTiff -co COMPRESS=DEFLATE"}
# The middle and the side, in pixels.
BOXES = ((1500, 0), (1500, 100), (2048, 256), (2048, 1000))
# What GDAL's manual recommends for files in a bucket.
GDAL_OPTIONS = {"GDAL_DISABLE_READDIR_ON_OPEN": "EMPTY_DIR", "GDAL_HTTP_MERGE_CONSECUTIVE_RANGES": "YES",
                "GDAL_PAM_ENABLED": "NO", "no_proxy": "127.0.0.1"}
TOKEN = "token-of-the-benchmark"


class Site(http.server.ThreadingHTTPServer):
    """Has an item for each name LAYOUT-ANYTHING, whose files are those of that layout. So no cache helps."""

    def __init__(self, directory: Path) -> None:
        super().__init__(("127.0.0.1", 0), Exchange)
        self.directory, self.url = directory, f"http://127.0.0.1:{self.server_port}"
        self.requests = self.sent_bytes = 0


class Exchange(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: Site

    def do_POST(self) -> None:
        """A search for one id."""
        name = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["ids"][0]
        item = {"type": "Feature", "stac_version": "1.0.0", "id": name, "collection": "scenes", "geometry": None,
                "bbox": [14, 47, 16, 48], "properties": {"datetime": "2024-06-01T10:00:00Z"},
                "assets": {key: {"href": f"{self.server.url}/{name}/{key}.tif"} for key in COARSENESS}}
        self.reply(200, json.dumps({"type": "FeatureCollection", "features": [item], "links": []}).encode(), {})

    def do_GET(self) -> None:
        _, item, name = self.path.split("/")
        self.reply_file(self.server.directory / f"{item.partition('-')[0]}-{name}")

    do_HEAD = do_GET

    def reply_file(self, path: Path) -> None:
        size, asked = path.stat().st_size, re.fullmatch(r"bytes=(\d+)-(\d+)", self.headers.get("Range", ""))
        self.server.requests += 1
        if not asked:
            assert self.command == "HEAD"
            return self.reply(200, b"", {"Content-Length": str(size), "Accept-Ranges": "bytes"})
        with path.open("rb") as file:
            first = file.seek(int(asked[1]))
            body = file.read(int(asked[2]) + 1 - first)
        self.server.sent_bytes += len(body)
        self.reply(206, body, {"Content-Range": f"bytes {first}-{first + len(body) - 1}/{size}"})

    def reply(self, status: int, body: bytes, headers: dict[str, str]) -> None:
        self.send_response(status)
        for name, value in {"Content-Length": str(len(body)), **headers}.items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, format: str, *args: Any) -> None:
        pass


class Worker:
    def __init__(self, program: str, site: Site) -> None:
        source = {"name": "scenes", "kind": "stac", "preset": "sentinel-2", "url": site.url, "collection": "scenes",
                  "assets_from": [site.url], "offset": 0}
        settings, token, cache = (site.directory / name for name in ("settings.json", "token", "cache"))
        settings.write_text(json.dumps({"sources": [source]}))
        token.write_text(TOKEN)
        cache.mkdir()
        self.process = subprocess.Popen([program, "--settings", settings, "--token", token, "--cache", cache,
                                         "--port", "0"], stderr=subprocess.PIPE, text=True)
        for line in self.process.stderr or ():
            if found := re.search(r" listens on \S+ port (\d+) ", line):
                self.connection = http.client.HTTPConnection("127.0.0.1", int(found[1]))
                return
        raise SystemExit("the worker did not start")

    def window(self, item: str, box: str) -> dict[str, int]:
        self.connection.close()
        self.connection.request("GET", f"/v1/sources/scenes/value?item={item}&bbox={box}",
                                headers={"Authorization": f"Bearer {TOKEN}"})
        answer = json.load(self.connection.getresponse())
        assert "values" in answer and answer["values"][0]["clear"], answer
        return dict(answer["values"][0]["evidence"]["window"])

    def processor_s(self) -> float:
        return time.clock_gettime(~self.process.pid << 3 | 2)  # the clock that clock_getcpuclockid(3) gives


def run(*command: object, given: str = "") -> str:
    return subprocess.check_output([str(word) for word in command], input=given, text=True)


def write_scene(directory: Path) -> None:
    """Bands with 10 bits of noise, which pack about as well as real ones; and classes that are all clear."""
    for name, coarseness in COARSENESS.items():
        side, is_mask = SIDE // coarseness, name == "scl"
        noise = bytearray(random.Random(name).randbytes(side * side * (1 if is_mask else 2)))
        if is_mask:
            noise = noise.translate(bytes(4 + (byte < 8) for byte in range(256)))
        else:
            noise[1::2] = noise[1::2].translate(bytes(8 + byte % 4 for byte in range(256)))
        (directory / "raw").write_bytes(noise)
        (directory / "raw.hdr").write_text(f"ENVI\nsamples = {side}\nlines = {side}\nbands = 1\nbyte order = 0\n"
                                           f"data type = {1 if is_mask else 12}\n")
        for index, options in enumerate(LAYOUTS.values()):
            run("gdal_translate", "-q", "-a_srs", SYSTEM, "-a_nodata", 0, "-a_ullr", WEST_M, NORTH_M,
                WEST_M + SIDE * PIXEL_M, NORTH_M - SIDE * PIXEL_M, *options.split(), directory / "raw",
                directory / f"{index}-{name}.tif")


def box_around(middle: int, side: int) -> str:
    corners = "".join(f"{WEST_M + (middle + way) * PIXEL_M} {NORTH_M - (middle - way) * PIXEL_M}\n"
                      for way in (-side / 2, side / 2))
    return ",".join(run("gdaltransform", "-s_srs", SYSTEM, "-t_srs", "OGC:CRS84", "-output_xy", given=corners).split())


def ndvi_by_gdal(site: Site, item: str, window: dict[str, int]) -> float:
    """Within this process, so that no program has to start."""
    gdal, bands = importlib.import_module("osgeo.gdal"), {}
    for name, coarseness in COARSENESS.items():
        numbers = [max(window[key] // coarseness, 1) for key in ("column", "row", "width", "height")]
        file = gdal.Open(f"/vsicurl/{site.url}/{item}/{name}.tif")
        bands[name] = file.ReadAsArray(*numbers, buf_xsize=window["width"], buf_ysize=window["height"])
    nir, red = (bands[name][bands["scl"] >= 4].astype("f4") for name in ("nir", "red"))
    return float(((nir - red) / (nir + red)).mean())


def measure(site: Site, rounds: int, clock: Callable[[], float],
            work: Callable[[int], object]) -> tuple[int, int, float]:
    """Requests for files, their bytes, and the median of the processor time in milliseconds."""
    times_ms = []
    for index in range(rounds):
        site.requests = site.sent_bytes = 0
        began_s = clock()
        work(index)
        times_ms.append((clock() - began_s) * 1000)
    return site.requests, site.sent_bytes, statistics.median(times_ms)


def compare(site: Site, worker: Worker, rounds: int) -> None:
    print("| files | window | requests | GDAL | bytes | GDAL | processor | GDAL |\n| --- |" + " --: |" * 7)
    for layout, title in enumerate(LAYOUTS):
        for middle, side in BOXES:
            box, item = box_around(middle, side), f"{layout}-{side}"
            window = worker.window(item, box)
            ours = measure(site, rounds, worker.processor_s, lambda index: worker.window(f"{item}-{index}", box))
            theirs = measure(site, rounds, time.thread_time,
                             lambda index: ndvi_by_gdal(site, f"{item}-{index}", window))
            print(f"| {title} | {window['width']:,} × {window['height']:,} | {ours[0]} | {theirs[0]} | {ours[1]:,} "
                  f"| {theirs[1]:,} | {ours[2]:,.0f} ms | {theirs[2]:,.0f} ms |", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("worker")
    parser.add_argument("--rounds", type=int, default=5)
    arguments = parser.parse_args()
    with tempfile.TemporaryDirectory(prefix="window.") as directory, Site(Path(directory)) as site:
        write_scene(site.directory)
        os.environ.update(GDAL_OPTIONS)
        threading.Thread(target=site.serve_forever, daemon=True).start()
        worker = Worker(arguments.worker, site)
        try:
            compare(site, worker, arguments.rounds)
        finally:
            worker.process.terminate()
            worker.process.wait()
            site.shutdown()


if __name__ == "__main__":
    main()
