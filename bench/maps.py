"""maps.py WORKER [COUNT...] - prints the worker's processor time for maps of so many points, as a table."""
import http.client
import json
import random
import re
import subprocess
import sys
import tempfile
from pathlib import Path

CLICKS = 200
HALF = "14,48,15,50"
COLUMNS = "features", "file", "start", "a click", "all pages", "all pages of half the area", "memory"


def make_files(folder: Path, count: int) -> list[Path]:
    """Points in no order, with three fields. The files that have an index are in UTM."""
    generator, origin = random.Random(1), folder / "points.geojson"
    with origin.open("w") as file:
        file.write('{"type":"FeatureCollection","features":[')
        for number in range(count):
            position = [round(generator.uniform(least, least + 2), 7) for least in (14, 48)]
            feature = {"type": "Feature", "geometry": {"type": "Point", "coordinates": position},
                       "properties": {"number": number, "owner": f"owner {number % 997}", "area": number % 89 / 4}}
            file.write(("," if number else "") + json.dumps(feature))
        file.write("]}")
    package, buffer = origin.with_suffix(".gpkg"), origin.with_suffix(".fgb")
    subprocess.run(["ogr2ogr", "-t_srs", "EPSG:32633", package, origin], check=True)
    subprocess.run(["ogr2ogr", buffer, package], check=True)
    return [package, buffer, origin]


class Worker:
    def __init__(self, program: str, path: Path) -> None:
        settings, token = path.with_name("settings.json"), path.with_name("token")
        settings.write_text(json.dumps({"sources": [{"name": "map", "kind": "vector", "path": str(path)}]}))
        token.write_text("token-of-the-benchmark")
        self.headers = {"Authorization": "Bearer " + token.read_text()}
        self.process = subprocess.Popen([program, "--settings", settings, "--token", token, "--cache", path.parent,
                                         "--port", "0"], stderr=subprocess.PIPE, text=True)
        ports = (re.search(r" listens on \S+ port (\d+) ", line) for line in self.process.stderr or ())
        self.connection = http.client.HTTPConnection("127.0.0.1", int(next(port for port in ports if port)[1]))
        self.counted_s = 0.0

    def lap_s(self) -> float:
        """Since the last call. The one connection keeps its thread."""
        tasks = Path(f"/proc/{self.process.pid}/task").glob("*/schedstat")
        before_s, self.counted_s = self.counted_s, sum(int(task.read_text().split()[0]) for task in tasks) / 1e9
        return self.counted_s - before_s

    def peak_mb(self) -> float:
        return int(Path(f"/proc/{self.process.pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1000

    def read(self, query: str) -> int:
        """Returns how many features all pages have."""
        count, after = 0, ""
        while True:
            self.connection.request("GET", f"/v1/sources/map/items?limit=1000{query}{after}", headers=self.headers)
            page = json.load(self.connection.getresponse())
            count += page["numberReturned"]
            if "after" not in page:
                return count
            after = "&after=" + page["after"]


def measure(worker: Worker, count: int) -> list[str]:
    generator, cells = random.Random(2), [f"{worker.lap_s():.2f} s"]
    for _ in range(CLICKS):
        x, y = generator.uniform(14, 16), generator.uniform(48, 50)
        worker.read(f"&bbox={x},{y},{x + 0.002},{y + 0.002}")
    cells.append(f"{worker.lap_s() / CLICKS * 1000:.2f} ms")
    assert worker.read("") == count
    cells.append(f"{worker.lap_s():.2f} s")
    assert 0.4 < worker.read("&bbox=" + HALF) / count < 0.6
    return [*cells, f"{worker.lap_s():.2f} s", f"{worker.peak_mb():.0f} MB"]


def main() -> None:
    print("|", " | ".join(COLUMNS), "|\n|--:|---|" + "--:|" * (len(COLUMNS) - 2))
    for count in [int(text) for text in sys.argv[2:]] or [100_000, 1_000_000]:
        with tempfile.TemporaryDirectory() as folder:
            for path in make_files(Path(folder), count):
                worker = Worker(sys.argv[1], path)
                with worker.process:
                    try:
                        print(f"| {count:,} | {path.suffix} |", " | ".join(measure(worker, count)), "|", flush=True)
                    finally:
                        worker.process.terminate()


if __name__ == "__main__":
    main()
