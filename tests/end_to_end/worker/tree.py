"""The worker's folder runs on a node that has no GDAL and no C library, and as the root of a container."""
import json
import os
import shutil
import subprocess
import tempfile
import unittest

from stage import Site, Worker

TREE = os.path.join(os.environ["MEMORIES_IMAGE_DIR"], "memories-worker")
# On the central meridian of UTM zone 33, and on the equator.
POINT = {"type": "FeatureCollection", "crs": {"type": "name", "properties": {"name": "urn:ogc:def:crs:EPSG::32633"}},
         "features": [{"type": "Feature", "properties": {}, "geometry": {"type": "Point", "coordinates": [500000, 0]}}]}


class Tree(unittest.TestCase):
    def setUp(self):
        if not os.path.exists(f"{TREE}/has-gdal"):
            self.skipTest(f"{TREE} is not built")
        if subprocess.run(["unshare", "-m", "true"], capture_output=True).returncode:
            self.skipTest("there are no mount namespaces here")
        self.root = self.enterContext(tempfile.TemporaryDirectory())
        site = self.enterContext(Site({"/point": lambda exchange: exchange.reply(200, POINT)}))
        source = {"name": "point", "kind": "vector", "url": f"http://maps.test:{site.server_port}/point",
                  "allow_addresses": ["127.0.0.1"]}
        self.write("etc/hosts", "127.0.0.1 maps.test\n")
        self.write("etc/nsswitch.conf", "hosts: absent files\n")
        self.worker = Worker({"sources": [source]})
        self.addCleanup(self.worker.directory.cleanup)

    def write(self, path, text):
        os.makedirs(os.path.dirname(f"{self.root}/{path}"), exist_ok=True)
        with open(f"{self.root}/{path}", "w") as file:
            file.write(text)

    def check(self, mounts, *program):
        """`mounts` has for each path in the root what is seen there."""
        mounts[self.worker.directory.name] = self.worker.directory.name
        for path, real in mounts.items():
            os.makedirs(self.root + path) if os.path.isdir(real) else self.write(path, "")
        script = "".join(f"mount --bind '{real}' '{self.root}{path}' && " for path, real in mounts.items())
        self.worker.command[:1] = "unshare", "-m", "sh", "-c", script + 'exec chroot "$@"', "sh", self.root, *program
        with self.worker:
            answer = self.worker.ask("GET", "/v1/sources/point/items")
            with open(f"/proc/{self.worker.process.pid}/maps") as maps:
                loaded = {line.split(maxsplit=5)[5] for line in maps if ".so" in line}
        self.assertEqual(answer.status, 200, answer)
        longitude, latitude = json.loads(answer.body)["features"][0]["geometry"]["coordinates"]
        self.assertAlmostEqual(longitude, 15, 6)
        self.assertAlmostEqual(latitude, 0, 6)
        return loaded

    def test_as_the_root_of_a_container(self):
        self.check({f"/{name}": f"{TREE}/{name}" for name in os.listdir(TREE) if name != "etc"}, "/memories-worker")

    def test_on_a_node_that_has_only_a_shell(self):
        """The shell's C library is the node's only one. What `run` starts must not load it."""
        shell = shutil.which("sh")
        needed = subprocess.run(["ldd", shell], capture_output=True, text=True, check=True).stdout.split()
        mounts = {path: os.path.realpath(path) for path in needed if path.startswith("/")}
        mounts.update({"/bin/sh": shell, "/opt/a folder": TREE})
        loaded = self.check(mounts, "/opt/a folder/run")
        self.assertEqual({"/opt/a folder/" in path for path in loaded}, {True}, loaded)

    def test_it_has_no_links_and_the_license_of_gdal(self):
        paths = [os.path.join(folder, name) for folder, folders, files in os.walk(TREE) for name in folders + files]
        self.assertEqual([path for path in paths if os.path.islink(path)], [])
        if os.path.exists("/usr/share/doc/libgdal-dev/copyright"):
            self.assertRegex("\n".join(paths), r"/libgdal\d+/copyright")


if __name__ == "__main__":
    unittest.main()
