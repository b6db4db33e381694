"""The worker as a program: its options, its settings, its token and its confinement."""
import os
import re
import subprocess
import unittest

from stage import WORKER_TOKEN, Worker

MODEL = {"name": "large", "url": "http://127.0.0.1:1/v1"}


def run(*command):
    result = subprocess.run(command, capture_output=True, text=True)
    return result.returncode, result.stdout + result.stderr


def status_of(worker, name, file="status"):
    with open(f"/proc/{worker.process.pid}/{file}") as lines:
        return re.search(rf"^{name}:?\s+(\S+)", lines.read(), re.M)[1]


class Mistakes(unittest.TestCase):
    def setUp(self):
        self.worker = Worker({})
        self.addCleanup(self.worker.directory.cleanup)

    def refused(self, expected, message, *options):
        code, output = run(*self.worker.command, "--port", "0", *options)
        self.assertEqual(code, expected, output)
        self.assertIn(message, output)
        return output

    def test_options(self):
        self.refused(2, "--gateway and --certificate must be given together", "--gateway")
        self.refused(1, "--cache /nonexistent: No such file", "--cache", "/nonexistent")
        self.refused(1, "--token /dev/null: the file must contain a single word", "--token", "/dev/null")

    def test_settings_are_refused_with_the_key_that_is_wrong(self):
        for settings, message in (
                ({"models": [MODEL, MODEL]}, 'models[1].name: "large" appears twice'),
                ({"models": [{**MODEL, "key_file": "/nonexistent"}]}, "models[0].key_file: can't read the key"),
                ({"sources": [{"name": "memories", "kind": "vector"}]}, "sources[0].name: this name is reserved")):
            self.worker.configure(settings)
            self.refused(1, f"--settings {self.worker.settings_path}: {message}")

    def test_a_check_needs_only_the_settings_and_leaves_nothing(self):
        self.worker.configure({"models": [MODEL]})
        before = sorted(os.listdir(self.worker.directory.name))
        command = "env", f"TMPDIR={self.worker.directory.name}", *self.worker.command[:3], "--check"
        self.assertEqual(run(*command), (0, ""))
        self.worker.configure({"sources": [{"name": "parcels", "kind": "vector", "path": "/nonexistent.gpkg"}]})
        code, output = run(*command)
        self.assertEqual(code, 1)
        self.assertRegex(output, r"sources\[0\].*(/nonexistent.gpkg|without GDAL)")
        self.assertEqual(sorted(os.listdir(self.worker.directory.name)), before)


class Running(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.worker = cls.enterClassContext(Worker({}, "--memory-mib", "512"))

    def test_only_health_and_info_need_no_token(self):
        ask = self.worker.ask
        self.assertEqual(ask("GET", "/v1/info", token=None).json["role"], "worker")
        self.assertEqual(run(self.worker.command[0], "--probe", "--port", str(self.worker.port)), (0, "ready\n"))
        for token, status in (None, 401), (WORKER_TOKEN + "x", 401), (WORKER_TOKEN, 200):
            self.assertEqual(ask("GET", "/v1/sources", token=token).status, status)

    def test_what_is_not_there(self):
        self.assertIn(b"no source", self.worker.ask("GET", "/v1/sources/parcels/items").body)
        self.assertEqual(self.worker.ask("GET", "/v1/sources?limit=1").json["error"]["param"], "limit")
        self.assertEqual(self.worker.ask("GET", "/v1/sources", headers={"Memories-Base-Url": "ftp://x"}).status, 400)

    def test_it_gains_no_privileges_and_has_a_limit_of_memory(self):
        self.assertEqual(status_of(self.worker, "NoNewPrivs"), "1")
        room = int(status_of(self.worker, "Max data size", "limits")) - (int(status_of(self.worker, "VmData")) << 10)
        self.assertTrue(256 << 20 < room <= 512 << 20, room)


@unittest.skipUnless(os.environ.get("MEMORIES_HAVE_GDAL") == "no", "the worker is built with GDAL")
class WithoutGdal(unittest.TestCase):
    def test_sources_say_what_to_do(self):
        with Worker({"sources": [{"name": "parcels", "kind": "vector", "path": "x"}], "models": [MODEL]}) as worker:
            self.assertEqual(worker.ask("GET", "/v1/models").status, 200)
            self.assertEqual(worker.ask("GET", "/v1/sources").json["sources"][0]["status"], "failing")
            answer = worker.ask("GET", "/v1/sources/parcels/items")
            self.assertEqual(answer.status, 501)
            self.assertIn(b"libgdal-dev", answer.body)


if __name__ == "__main__":
    unittest.main()
