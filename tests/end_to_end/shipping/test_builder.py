"""A swarm's builder, as docs/shipping.md describes it; builder.sh runs this."""
import io
import os
import re
import subprocess
import sys
import unittest
import zipfile
from pathlib import Path
from unittest import mock

from receiver_node import TEST_DIR, Bundle, Node

with mock.patch.object(sys, "path", [str(Path(__file__).parents[3] / "node"), *sys.path]):
    from updater.engine import Engine

SOCKET = str(TEST_DIR / "docker.sock")
USR = {"Type": "bind", "Source": "/usr", "Target": "/usr", "ReadOnly": True}
engine = Engine(SOCKET)


def setUpModule():
    (TEST_DIR / "daemon.json").write_text("{}")
    with open(TEST_DIR / "dockerd.log", "w") as log:
        daemon = subprocess.Popen(
            ["dockerd", "--config-file", TEST_DIR / "daemon.json", "--data-root", TEST_DIR / "docker", "--exec-root",
             "/run/docker", "--host", "unix://" + SOCKET, "--storage-driver", "overlay2"], stdout=log, stderr=log)
    unittest.addModuleCleanup(daemon.wait)
    unittest.addModuleCleanup(daemon.terminate)
    engine.await_start()


def wheel():
    archive, info = io.BytesIO(), "greet-1.dist-info/"
    with zipfile.ZipFile(archive, "w") as writer:
        writer.writestr("greet.py", "def main(): print('hello', open('version').read())")
        writer.writestr(info + "METADATA", "Metadata-Version: 2.1\nName: greet\nVersion: 1\n")
        writer.writestr(info + "WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
        writer.writestr(info + "entry_points.txt", "[console_scripts]\ngreet = greet:main\n")
        writer.writestr(info + "RECORD", "")
    return archive.getvalue()


def shell_files():
    """For an image with /bin/sh and nothing else."""
    libraries = re.findall(r"(/\S+) \(", subprocess.check_output(["ldd", "/bin/sh"], text=True))
    return {"base" + path: Path(path).read_bytes() for path in ["/bin/sh", *libraries]}


def output_of(image, script, *mounts):
    container = engine.create_container("probe", {"Image": image, "Cmd": ["/bin/sh", "-ec", script], "Tty": True,
                                                  "HostConfig": {"Mounts": mounts, "NetworkMode": "none"}})
    engine.ask(f"POST /containers/{container}/start")
    engine.ask(f"POST /containers/{container}/wait")
    with engine.open(f"GET /containers/{container}/logs?stdout=1") as response:
        output = response.read().decode()
    engine.remove_container(container)
    return output.replace("\r", "").strip()


def layers_of(image):
    return engine.find_image(image)["RootFS"]["Layers"]


class BuilderCase(unittest.TestCase):
    def setUp(self):
        self.node = Node({"dockerd": "root"})
        self.addCleanup(self.node.close)
        self.node.first_boot()

    def image(self, tag):
        return f"memories-workload:{self._testMethodName}-{tag}"

    def ship(self, tag, files, status=200, volume="", services=(), **more):
        bundle = Bundle(files)
        builder = {"socket": SOCKET, "image": self.image(tag), "volume": volume, "services": services}
        answer = self.node.settle({"directory": bundle.reference, "services": [], "engine": builder, **more}, bundle)
        self.assertEqual(answer[0], status, answer)
        return answer[1]


class Images(BuilderCase):
    def test_a_dockerfile_is_built_once_and_keeps_its_layers(self):
        dockerfile = (b"FROM scratch\nCOPY base /\n"
                      b"RUN --mount=type=secret,id=TOKEN read t </run/secrets/TOKEN; echo ${#t} >/length\n"
                      b"COPY version /\nRUN read v </version; [ $v != broken ]\n")
        build = {"dockerfile": "Dockerfile", "timeout_s": 300, "secrets": {"TOKEN": "hush-hush-hush"}}
        files = {**shell_files(), "Dockerfile": dockerfile}
        self.ship("one", {**files, "version": b"one\n"}, build=build)
        self.ship("two", {**files, "version": b"two\n"}, build=build)
        self.assertEqual(output_of(self.image("two"), "read v </version; read n </length; echo $v $n"), "two 14")
        first, second = layers_of(self.image("one")), layers_of(self.image("two"))
        self.assertEqual(first[:2], second[:2])
        self.assertNotEqual(first[2], second[2])
        self.assertEqual(list(self.node.config.glob("shipping/builds/*/.image")), [])

        broken = {**files, "version": b"broken\n"}
        self.assertIn("the build failed", self.ship("three", broken, 422, build=build)["message"])
        self.assertIsNone(engine.find_image(self.image("three")))
        self.ship("two", broken, build=build)  # The engine has this name.

        engine.ask("DELETE /images/" + self.image("one"))
        self.ship("one", {**files, "version": b"one\n"}, build=build)
        self.assertEqual(layers_of(self.image("one"))[:2], first[:2])

    def test_a_changed_source_file_changes_only_the_last_layer(self):
        build = {"language": "python", "timeout_s": 300}
        files = {"requirements.txt": b"./greet-1-py3-none-any.whl", "greet-1-py3-none-any.whl": wheel(),
                 "video": os.urandom(1 << 20), "caf\u00e9 " + "n" * 200: b""}
        self.ship("one", {**files, "version": b"one"}, build=build)
        self.ship("two", {**files, "version": b"two"}, build=build)
        script = "greet; id -un; touch written /tmp/written; ls caf* | wc -c; ls /etc/shadow 2>/dev/null"
        self.assertEqual(output_of(self.image("two"), script, USR), "hello two\napp\n207")

        first, second = layers_of(self.image("one")), layers_of(self.image("two"))
        self.assertEqual(first[:-1], second[:-1])
        last = Path(engine.find_image(self.image("two"))["GraphDriver"]["Data"]["UpperDir"])
        self.assertLess(sum(path.lstat().st_size for path in last.rglob("*") if not path.is_dir()), 1 << 14)

    def test_a_static_site_keeps_the_previous_hashed_files(self):
        self.ship("one", {"dist/index.html": b"one", "dist/a.1234abcd.js": b"a"}, static="dist")
        self.ship("two", {"dist/index.html": b"two", "dist/b.5678abcd.js": b"b"}, static="dist")
        script = "cd .memories-static; cat site/index.html hashed/*"
        self.assertEqual(output_of(self.image("two"), script, USR), "twoab")

    def test_kept_paths_lead_into_the_volume(self):
        data = {"Type": "volume", "Source": "kept", "Target": "/memories/data"}
        files = {"uploads/logo": b"logo", "media/new/seed": b"seed"}
        self.ship("one", files, volume="kept", keep=["uploads", "var/db.sqlite3"])
        output_of(self.image("one"), "echo mine >uploads/logo; echo row >var/db.sqlite3", USR, data)

        self.ship("two", files, volume="kept", keep=["uploads", "var/db.sqlite3", "media/new"])
        script = "touch media/new/more; cd /memories/data/.kept; cat uploads/logo var/db.sqlite3 media/new/seed"
        self.assertEqual(output_of(self.image("two"), script, USR, data), "mine\nrow\nseed")
        self.assertEqual(engine.find_image(self.image("two"))["Config"]["Labels"]["memories.owner"], "65532:65532")

    def test_an_image_keeps_paths_for_its_user_in_place_of_its_volumes(self):
        dockerfile = (b"FROM scratch\nCOPY base /\nCOPY passwd /etc/\nCOPY --chown=1234 logo /shop/uploads/\n"
                      b'WORKDIR /shop\nVOLUME /shop/uploads\nUSER shop\nENTRYPOINT []\nCMD ["serve"]\n')
        files = {**shell_files(), "Dockerfile": dockerfile, "logo": b"logo\n", "passwd": b"shop:x:1234:55::/:/bin/sh\n"}
        self.ship("one", files, volume="shop", keep=["uploads", "/var/lib/shop"],
                  build={"dockerfile": "Dockerfile", "timeout_s": 300})

        data = {"Type": "volume", "Source": "shop", "Target": "/memories/data"}
        self.assertEqual(output_of(self.image("one"), ": >uploads/new; : >/var/lib/shop/state", data), "")
        self.assertEqual(output_of(self.image("one"), "echo uploads/* /memories/data/.kept/var/lib/shop/*", data),
                         "uploads/logo uploads/new /memories/data/.kept/var/lib/shop/state")
        self.assertEqual(engine.find_image(self.image("one"))["Config"]["Cmd"], ["serve"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
