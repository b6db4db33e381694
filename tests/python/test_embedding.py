"""An application's life from Python and C; embedding.sh runs it."""

import json
import os
import subprocess
import unittest
from pathlib import Path
from typing import Any

from memories.deployments import DeploymentManager, Invalid, MemoriesError, NotFound

FIELDS = {"event", "text", "progress", "done", "total", "elapsed_ms"}
# The pause is the build's work, and longer than the node's first answer takes.
BUILD = r"""printf '\033[31mred\033[0m\a\302\233 größe\n'; echo "sesame"-opens; printf '%03000d\n' 0
sleep 4; seq 100000; echo yes >built; printf last"""
WORKLOAD = {"directory": "app", "command": ["sleep", "infinity"], "environment": {"KEY": "secret:key"},
            "build": {"command": "sh build.sh", "output": ["built"]},
            "jobs": {"clean": {"at": "0 3 29 2 *", "command": "echo cleaned; exit 4"}}}


def write(path: str, text: str) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text, encoding="utf-8")


def command(*words: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run(["memories", *words], capture_output=True, text=True)


def build_lines(events: list[Any]) -> dict[str, Any]:
    return {event["text"]: event for event in events if (event["event"], event.get("operation")) == ("log", "build")}


class InitTest(unittest.TestCase):
    def test_a_directory_that_is_not_the_working_one(self) -> None:
        manager = DeploymentManager()
        write("My Site/Procfile", "web: sleep infinity\n")
        with self.assertRaises(Invalid):
            manager.init_config("My Site", changes={"regoin": 1})
        self.assertEqual([file.name for file in Path("My Site").iterdir()], ["Procfile"])
        files = [{"path": "%c/copy", "source": "Procfile"}]
        result = manager.init_config("My Site", provider="local", changes={"workload.files": files})
        self.assertEqual(result["written"], [".memoriesignore", "memories.yaml"])
        written = manager.read_config("My Site/memories.yaml")
        self.assertEqual((written["name"], written["provider"]), ("my-site", "local"))
        with self.assertRaisesRegex(MemoriesError, "already exists"):
            manager.init_config("My Site")

    def test_paths_of_compose_begin_in_the_directory(self) -> None:
        write("stack/compose.yaml", "services: {web: {image: web, volumes: ['./conf:/conf:ro', './one:/one:ro']}}")
        write("stack/conf/site", "a")
        write("stack/one", "b")
        DeploymentManager().init_config("stack")
        service = DeploymentManager().read_config("stack/memories.yaml")["config"]["services"][0]
        self.assertEqual([file["source"] for file in service["files"]], ["./conf/site", "./one"])


class ApplicationTest(unittest.TestCase):
    manager = DeploymentManager()
    events: list[Any] = []

    @classmethod
    def setUpClass(cls) -> None:
        write("app/build.sh", BUILD)
        config = {"isolation": "process", "update": {"watch_s": 0}, "workload": WORKLOAD}
        DeploymentManager(on_event=cls.events.append).deploy("standalone", "local", config, name="shop",
                                                             secrets={"key": "sesame-opens"})
        cls.addClassCleanup(cls.manager.delete_deployment, "shop", wait=True)

    def check_events(self, events: list[Any]) -> None:
        for event in events:
            self.assertLessEqual(FIELDS, set(event))
        for name in "progress", "elapsed_ms":
            self.assertEqual([event[name] for event in events], sorted(event[name] for event in events))

    def test_a_build_tells_its_output_and_its_time(self) -> None:
        self.check_events(self.events)
        lines = build_lines(self.events)
        texts = list(lines)
        self.assertEqual(texts[:3] + texts[-2:], ["red    größe", "(secret)", "0" * 1000, "100000", "last"])
        self.assertLess(len(texts), 20000)
        first, last = lines[texts[0]], lines["last"]
        self.assertGreater(last["elapsed_ms"] - first["elapsed_ms"], 500)
        self.assertAlmostEqual(first["progress"], first["elapsed_ms"] / (first["elapsed_ms"] + 30000), 2)

    def test_the_next_build_goes_by_the_last_and_tells_why_it_fails(self) -> None:
        write("app/build.sh", "sleep 3; echo broken; exit 1")
        result = command("update", "shop", "--set", "workload.directory=app", "--events", "--json")
        *events, error = map(json.loads, result.stderr.splitlines())
        self.assertIn("the build failed", error["error"]["message"])
        self.check_events(events)
        line = build_lines(events)["broken"]
        self.assertGreater(line["progress"], line["elapsed_ms"] / (line["elapsed_ms"] + 25000))

    def test_c_runs_programs(self) -> None:
        subprocess.run(["./running"], input=b"typed", check=True)

    def test_no_argument_is_ignored(self) -> None:
        keywords: dict[str, Any] = {"env": {"DEBUG": "1"}, "cwd": "/", "user": os.getuid()}
        for name, value in keywords.items():
            with self.assertWarnsRegex(UserWarning, f"`{name}` does not reach") as warned:
                self.manager.run_in_release("shop", ["true"], check=True, **{name: value})
            self.assertEqual(warned.filename, __file__)
        self.manager.run_in_release("shop", ["true"], env={**os.environ, "SSH_AUTH_SOCK": "/none"}, check=True)
        with self.assertWarnsRegex(UserWarning, "does not read standard input"):
            self.manager.run_job("shop", "clean", input=b"a")
        with self.assertRaisesRegex(Invalid, "only the secrets archive-keys"):
            self.manager.restore_deployment("shop", "a.backup", secrets={"key": "other"})
        with self.assertRaisesRegex(ValueError, "contradict"):
            self.manager.scale_deployment("shop", {"worker": 1}, worker_nodes=2)
        warning = json.loads(command("show", "shop", "--reveal", "key", "--last", "1", "--json").stderr)
        self.check_events([warning])
        self.assertEqual(warning["text"], "--last has no effect with --reveal")

    def test_backups_at_a_url(self) -> None:
        manager, one, two = self.manager, "s3://bucket/saved/1.backup", "s3://bucket/saved/2.backup"
        for url in two, one:
            size = manager.backup_deployment("shop", url, passphrase="long enough for a backup")["bytes"]
        self.assertEqual([found["url"] for found in manager.list_backups("s3://bucket/saved")], [one, two])
        manager.download_backup(one, "by-python")
        self.assertEqual([command("backups", url, "--download", "by-command").returncode for url in (one, two)], [0, 1])
        self.assertEqual(Path("by-python").read_bytes(), Path("by-command").read_bytes())
        self.assertEqual(Path("by-python").stat().st_size, size)
        manager.remove_backup(one)
        self.assertEqual(command("backups", two, "--remove").returncode, 0)
        self.assertEqual(manager.list_backups("s3://bucket/saved"), [])
        with self.assertRaises(NotFound):
            manager.download_backup(one, "nothing")
        self.assertFalse(Path("nothing").exists())


if __name__ == "__main__":
    unittest.main()
