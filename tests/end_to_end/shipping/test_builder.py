"""A swarm's builder, as docs/internals/shipping.md describes it; builder.sh runs this."""
import base64
import fcntl
import io
import json
import os
import re
import select
import shutil
import struct
import subprocess
import sys
import tarfile
import termios
import time
import unittest
import zipfile
from pathlib import Path
from unittest import mock

from receiver_node import PYTHON, TEST_DIR, Bundle, Node, wait_until
from test_jobs import job, schedule

with mock.patch.object(sys, "path", [str(Path(__file__).parents[3] / "node"), *sys.path]):
    from updater.engine import Engine, label_filter

SOCKET = str(TEST_DIR / "docker.sock")
REGISTRY = "127.0.0.1:5000"  # in the test's own network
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


def output_of(image, script, *mounts, user=""):
    container = engine.create_container("probe", {"Image": image, "Cmd": ["/bin/sh", "-ec", script], "Tty": True,
                                                  "User": user,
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

    def ship(self, tag, files, status=200, volume="", services=(), writer=(), **more):
        bundle = Bundle(files)
        builder = {"socket": SOCKET, "image": self.image(tag), "version": tag, "volume": volume, "services": services,
                   **dict(writer)}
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

    def test_node_modules_are_a_layer_of_their_own(self):
        if not Path("/usr/bin/npm").exists():
            self.skipTest("npm is not installed")
        archive, manifest = io.BytesIO(), b'{"name": "greet", "version": "1.0.0", "main": "package.json"}'
        with tarfile.open(fileobj=archive, mode="w:gz") as writer:
            header = tarfile.TarInfo("package/package.json")
            header.size = len(manifest)
            writer.addfile(header, io.BytesIO(manifest))
        package = {"dependencies": {"greet": "file:greet.tgz"}, "scripts": {"build": "cp version node_modules/built"}}
        files = {"package.json": json.dumps(package).encode(), "greet.tgz": archive.getvalue()}

        for tag in "one", "two":
            self.ship(tag, {**files, "version": tag.encode()}, build={"language": "node", "timeout_s": 300})
        script = """node -p 'require("greet").name'; cat node_modules/built"""
        self.assertEqual(output_of(self.image("two"), script, USR), "greet\ntwo")
        self.assertEqual(layers_of(self.image("one"))[:-1], layers_of(self.image("two"))[:-1])
        self.assertEqual(len(layers_of(self.image("two"))), 3)

    def test_links_of_a_build_bring_no_files_of_the_node(self):
        if not Path("/usr/bin/npm").exists():
            self.skipTest("npm is not installed")
        closed = TEST_DIR / "closed"
        closed.mkdir(mode=0o700)
        (closed / "inner").mkdir()
        (closed / "inner/pyvenv.cfg").write_text("private")

        scripts = {"preinstall": f"ln -s {closed} a && pwd >first-step",
                   "build": "rm a && mkdir a && ln -s $(cat first-step)/a/inner a/inner"}
        self.ship("one", {"package.json": json.dumps({"scripts": scripts}).encode()},
                  build={"language": "node", "timeout_s": 300})
        script = "cat a/inner/pyvenv.cfg 2>/dev/null || stat -c %F a/inner"
        self.assertEqual(output_of(self.image("one"), script, USR), "symbolic link")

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

    def test_an_image_keeps_paths_for_its_user_in_place_of_its_volumes(self):
        dockerfile = (b"FROM scratch\nCOPY base /\nCOPY passwd /etc/\nCOPY --chown=1234 logo /shop/uploads/\n"
                      b'WORKDIR /shop\nVOLUME /shop/uploads /tmp /var/lib\nUSER shop\nCMD ["serve"]\n')
        files = {**shell_files(), "Dockerfile": dockerfile, "logo": b"logo\n", "passwd": b"shop:x:1234:55::/:/bin/sh\n"}
        web = {"name": "web", "image": self.image("one")}
        more = {"volume": "shop", "keep": ["uploads", "/var/lib/shop"],
                "build": {"dockerfile": "Dockerfile", "timeout_s": 300}}
        self.assertIn('add keep: ["/var/lib"] to', self.ship("one", files, 422, services=[web], **more)["message"])
        self.ship("one", files, services=[{**web, "covered": ["/var/lib/"]}], **more)

        data = {"Type": "volume", "Source": "shop", "Target": "/memories/data"}
        self.assertEqual(output_of(self.image("one"), ": >uploads/new; : >/var/lib/shop/state", data), "")
        self.assertEqual(output_of(self.image("one"), "echo uploads/* /memories/data/.kept/var/lib/shop/*", data),
                         "uploads/logo uploads/new /memories/data/.kept/var/lib/shop/state")
        self.assertEqual(engine.find_image(self.image("one"))["Config"]["Cmd"], ["serve"])

    def test_a_kept_link_is_refused(self):
        for keep in ["var/uploads"], ["var", "var/uploads"]:
            answer = self.ship("one", {"a": b""}, 422, volume="linked", keep=keep,
                               build={"command": ["sh", "-c", "mkdir var; ln -s /tmp var/uploads"], "timeout_s": 300})
            self.assertIn("keep: var/uploads is a link to /tmp", answer["message"])
            self.assertIsNone(engine.find_image(self.image("one")))

    def keep_uploads(self, tag="one", **writer):
        """Returns the volume's mount."""
        files = {**shell_files(), "Dockerfile": b"FROM scratch\nCOPY base /\nWORKDIR /srv\nWORKDIR /shop\n"}
        self.ship(tag, files, volume=self._testMethodName, keep=["uploads"], writer=writer,
                  build={"dockerfile": "Dockerfile", "timeout_s": 300})
        return {"Type": "volume", "Source": self._testMethodName, "Target": "/memories/data"}

    def test_kept_paths_begin_at_the_working_directory_of_the_services(self):
        data = self.keep_uploads(working_dir="/srv")
        script = ": >/srv/uploads/new; cd /memories/data; echo .kept/*/*"
        self.assertEqual(output_of(self.image("one"), script, data), ".kept/uploads/new")

    def test_the_volume_belongs_to_the_user_of_the_services(self):
        data = self.keep_uploads(user="1000:7")
        script = ": >uploads/new; : >/memories/data/new; echo written"
        self.assertEqual(output_of(self.image("one"), script, data, user="1000:7"), "written")

        self.keep_uploads("two", user="2000")
        self.assertEqual(output_of(self.image("two"), script, data, user="2000"), "written")


class Runs(BuilderCase):
    """The test does what converge would: it defines the service. No task of it is needed."""
    SECRETS = [{"name": "web", "secrets": [{"path": "/memories/config/key", "content": "100%% hush"}]}]

    @classmethod
    def setUpClass(cls):
        engine.ask("POST /swarm/init", {"ListenAddr": "192.0.2.1:2377", "AdvertiseAddr": "192.0.2.1"})
        engine.ask("POST /networks/create", {"Name": "services", "Driver": "overlay", "Attachable": True})
        cls.secret = engine.ask("POST /secrets/create", {"Name": "key", "Data": "eA=="})["ID"]
        cls.config = engine.ask("POST /configs/create", {"Name": "ca", "Data": base64.b64encode(b"ca ").decode()})["ID"]

    def define(self, tag, *mounts):
        def file(path):
            return {"Name": path, "UID": "65532", "GID": "0", "Mode": 0o400}

        program = {"Image": engine.find_image(self.image(tag))["Id"], "Mounts": [USR, *mounts],
                   "Env": ["NODE={{.Node.Hostname}}", 'TOKEN=sesame{{"{{"}}'],
                   "Secrets": [{"SecretID": self.secret, "SecretName": "key", "File": file("/memories/config/key")}],
                   "Configs": [{"ConfigID": self.config, "ConfigName": "ca", "File": file("/var/run/uses/ca")}]}
        self.create_service("web", {"ContainerSpec": program, "Networks": [{"Target": "services"}]}, 0,
                            **{"memories.version": tag})

    def create_service(self, name, task, replicas, **labels):
        engine.find("DELETE /services/" + name)
        engine.ask("POST /services/create", {"Name": name, "TaskTemplate": task, "Labels": labels,
                                             "Mode": {"Replicated": {"Replicas": replicas}},
                                             "EndpointSpec": {"Mode": "dnsrr"}})
        self.addCleanup(engine.find, "DELETE /services/" + name)

    def ship_version(self, tag, *jobs):
        self.ship(tag, {"version": tag.encode()}, services=self.SECRETS, jobs=jobs)

    def begin(self, ends=subprocess.PIPE, **request):
        runner = subprocess.Popen([PYTHON, "-I", "-S", "updater.py", "run", json.dumps(request)],
                                  cwd=self.node.private, stdin=ends, stdout=ends, stderr=ends)
        self.addCleanup(runner.__exit__, None, None, None)
        self.addCleanup(runner.kill)
        return runner

    def begin_until_ready(self, **request):
        runner = self.begin(**request)
        self.assertEqual(runner.stdout.readline(), b"ready\n")
        return runner

    def outcome(self, runner, given=b""):
        output, errors = runner.communicate(given, timeout=60)
        return runner.returncode, output, errors

    def report(self):
        return self.node.ask("PUT", "jobs", b"{}")[1]["clean"]

    def containers(self, label="memories.runner"):
        return engine.ask("GET /containers/json?all=1&" + label_filter(label))

    def test_a_command_gets_what_its_service_has(self):
        self.ship_version("one")
        self.define("one")
        self.ship_version("two")
        script = 'cat version /run/uses/ca /memories/config/key; echo " $NODE $TOKEN"; echo aside >&2; exit 7'
        self.assertEqual(self.outcome(self.begin(command=["sh", "-c", script])),
                         (7, f"oneca 100% hush {os.uname().nodename} sesame{{{{\n".encode(), b"aside\n"))

        data = os.urandom(1 << 20)
        self.assertEqual(self.outcome(self.begin(command=["cat"]), data), (0, data, b""))
        self.assertEqual(self.outcome(self.begin(command=["no-such-program"]))[0], 127)
        self.assertIn(b"which has: web", self.outcome(self.begin(command=["true"], service="other"))[2])
        self.assertEqual(self.containers(), [])

    def test_a_secret_file_stays_neither_in_a_volume_nor_on_the_node(self):
        def copies():
            places = TEST_DIR / "docker/volumes/settings", self.node.private / "mounted"
            return subprocess.run(["grep", "-rls", "hush", *places], stdout=subprocess.PIPE).stdout

        self.ship_version("one")
        volume = {"Type": "volume", "Source": "settings", "Target": "/memories/config"}
        for is_read_only in False, True:
            self.define("one", {**volume, "ReadOnly": is_read_only})
            self.assertEqual(self.outcome(self.begin(command=["cat", "/memories/config/key"])), (0, b"100% hush", b""))
            wait_until(lambda: not copies())

        runner = self.begin_until_ready(command=["sh", "-c", "echo ready; sleep 600"])
        self.node.kill_receiver()
        runner.kill()
        wait_until(lambda: not copies() and not self.containers())

    def start_registry(self):
        """It demands the user "me" with the password "right"."""
        if not shutil.which("docker-registry"):
            self.skipTest("docker-registry is not installed")
        (TEST_DIR / "htpasswd").write_text("me:$2b$04$kcu7jm1W6ndYI13xeC/FyOFqnBQSXhb3Vyqh1HLTECtozQjyAt.ru\n")
        (TEST_DIR / "registry.yaml").write_text(json.dumps({
            "version": "0.1", "storage": {"filesystem": {"rootdirectory": f"{TEST_DIR}/registry"}},
            "http": {"addr": REGISTRY}, "auth": {"htpasswd": {"realm": "test", "path": f"{TEST_DIR}/htpasswd"}}}))

        registry = subprocess.Popen(["docker-registry", "serve", TEST_DIR / "registry.yaml"],
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(registry.wait)
        self.addCleanup(registry.kill)
        wait_until(lambda: "0100007F:1388" in Path("/proc/net/tcp").read_text())

    def test_a_ready_image_is_pulled_and_keeps_its_entrypoint(self):
        self.start_registry()
        login, name = {"server": REGISTRY, "username": "me", "password": "right"}, REGISTRY + "/shop"
        dockerfile = b'FROM scratch\nCOPY base /\nENTRYPOINT ["/bin/sh", "-c", "echo got $1 $2", "sh"]\n'
        self.ship("one", {**shell_files(), "Dockerfile": dockerfile},
                  build={"dockerfile": "Dockerfile", "timeout_s": 300})
        engine.ask(f"POST /images/{self.image('one')}/tag?repo={name}")
        header = {"X-Registry-Auth": base64.urlsafe_b64encode(json.dumps(login).encode()).decode()}
        engine.follow(f"POST /images/{name}/push", None, header)
        digest = engine.find_image(name)["RepoDigests"][0].partition("@")[2]
        engine.ask("DELETE /images/" + name)

        settings = {"services": [], "engine": {"socket": SOCKET, "services": [{"name": "web", "image": name}]}}
        self.assertIn("needs a login in config.registries", self.node.settle(settings)[1]["message"])
        self.assertEqual(self.node.settle({**settings, "registries": [login]})[1]["tools"], {f"image {name}": digest})

        self.create_service("web", {"ContainerSpec": {"Image": f"{name}@{digest}"}}, 0)
        self.assertEqual(self.outcome(self.begin(command=["a", "b"])), (0, b"got a b\n", b""))

    def test_a_terminal(self):
        self.ship_version("one")
        self.define("one")
        master, slave = os.openpty()
        self.addCleanup(os.close, master)
        fcntl.ioctl(master, termios.TIOCSWINSZ, struct.pack("4H", 33, 111, 0, 0))
        runner = self.begin(slave, command=["sh", "-c", "read line; echo got $line $(stty size); sleep 600"],
                            terminal=True)
        os.close(slave)

        os.write(master, b"typed\n")
        shown = b""
        while b"got typed 33 111" not in shown:
            self.assertTrue(select.select([master], [], [], 60)[0], shown)
            shown += os.read(master, 4096)
        os.write(master, b"\x03")
        self.assertEqual(runner.wait(60), 130)

    def test_no_container_outlives_its_runner(self):
        waits = {"command": ["sh", "-c", "trap 'exit 9' TERM; echo ready; sleep 600 & wait"]}
        self.ship_version("one")
        self.define("one", {"Type": "volume", "Source": "files", "Target": "/files"})
        runner = self.begin_until_ready(**waits)
        self.assertFalse([path for path in Path("/proc").glob("[0-9]*/cmdline") if b"sesame" in path.read_bytes()])
        runner.terminate()
        self.assertEqual(runner.wait(60), 9)

        runner = self.begin_until_ready(**waits)
        runner.stdout.close()
        runner.stderr.close()
        self.assertEqual((runner.wait(60), self.containers()), (143, []))

        self.begin_until_ready(**waits).kill()
        wait_until(lambda: not self.containers())

        survivor, victim = self.begin_until_ready(**waits), self.begin_until_ready(**waits)
        self.node.kill_receiver()
        victim.kill()
        wait_until(lambda: len(self.containers()) == 1)
        self.assertIsNone(survivor.poll())

        engine.ask("DELETE /services/web")
        self.assertIn(b"for example for a backup", self.outcome(survivor)[2])
        self.assertEqual(self.containers(), [])

    def test_a_job_runs_alone_and_ends_in_time(self):
        self.ship_version("one", job("trap '' TERM; echo ready; sleep 600", timeout_s=3))
        self.define("one")
        runner = self.begin_until_ready(job="clean")
        self.assertEqual([each["Names"] for each in self.containers("memories.job")], [["/memories-job-clean"]])
        self.assertIn(b"is still running", self.outcome(self.begin(job="clean"))[2])
        self.assertEqual(self.report()["state"], "running")

        self.assertEqual((runner.wait(60), self.containers()), (124, []))
        self.assertEqual(self.report()["last"]["message"], "timed out after 3 s")

    def miss_runs(self, seconds):
        """As if the node had been down for this long."""
        self.node.halt()
        rows = json.loads((self.node.private / "timetable.json").read_text())
        rows["clean"]["settled"] -= seconds
        (self.node.private / "timetable.json").write_text(json.dumps(rows))
        self.node.boot()

    def test_a_missed_job_waits_for_the_update_and_the_release(self):
        earlier = time.gmtime(time.time() - 600)
        clean = job("grep -q two version", schedule=schedule(minutes=[earlier.tm_min], hours=[earlier.tm_hour]))
        self.ship_version("one", clean)
        self.assertIn("no service web", self.report()["waits_for"])
        self.define("one")
        self.assertEqual(self.report()["state"], "scheduled")

        self.ship_version("two", clean)
        self.miss_runs(1200)
        self.assertIn(b"an update has not reached", self.outcome(self.begin(job="clean"))[2])
        program = {"Image": engine.find_image(self.image("two"))["Id"], "Mounts": [USR], "Args": ["sleep", "600"]}
        self.create_service("release", {"ContainerSpec": {**program, "StopSignal": "SIGKILL"}}, 1,
                            **{"memories.release": "key"})
        self.define("two")
        self.assertEqual([self.report().get(key) for key in ("state", "waits_for", "last")],
                         ["waiting", "the release command is running", None])

        engine.ask("DELETE /services/release")
        self.assertEqual(wait_until(lambda: self.report().get("last"))["result"], "succeeded")

    def test_a_job_without_a_container_has_failed(self):
        self.ship("one", {"version": b"one"}, services=[{"name": "web"}], jobs=[job("true")])
        self.define("one")
        self.assertEqual(self.outcome(self.begin(job="clean"))[0], 125)
        self.assertIn("could not be started: the secret file", self.report()["last"]["message"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
