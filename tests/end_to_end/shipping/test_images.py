"""What the updater checks and reads on a node with images; no container runs here."""
from __future__ import annotations

import json
import os
import resource
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from updater.base import Refusal
from updater.container_data import mounted_places, report_layers
from updater.entering import entry_for
from updater.image import fetch_images
from updater.layout import Layout
from updater.node import Node
from updater.overlap import Versions
from updater.settings import Occasion, parse_settings
from updater.update import Update

BUNDLE = "bundle:" + "0" * 64


class Case(unittest.TestCase):
    def setUp(self):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.addCleanup(os.chdir, os.getcwd())

        self.top = Path(directory.name)
        for name in "data", "config/shipping/private":
            (self.top / name).mkdir(parents=True)
        os.chdir(self.top / "config/shipping/private")

        self.node = Node(Layout(f"{self.top}/config", f"{self.top}/data", f"{self.top}/log", "127.0.0.1", {}, True,
                                False, "memories"))

    def settings(self, **document):
        return parse_settings(document, self.node.layout, {})


class Layers(Case):
    def setUp(self):
        super().setUp()
        container = Path(self.node.layout.container_table, "1")
        self.layer = container / "layer"
        (self.layer / "app/deep").mkdir(parents=True)
        (container / "name").write_text("web")

    def test_a_database_is_found_behind_many_other_files(self):
        for number in range(2100):
            (self.layer / f"app/{number}").touch()
        (self.layer / "app/deep/notes.db").write_text("notes")

        self.assertIn("web:/app/deep/notes.db", report_layers(self.node).get("message", ""))

    def test_a_search_that_ends_early_says_so(self):
        for name in "abc":
            (self.layer / "app" / name).touch()

        self.assertEqual(report_layers(self.node), {})
        with mock.patch("updater.container_data.LAYER_FILES_MAX", 2):
            self.assertIn("web:(more than 2 files, not all checked)", report_layers(self.node)["caches"])


class Data(Case):
    def test_a_directory_that_cannot_be_read_is_skipped(self):
        """Root runs out of descriptors in a deep tree."""
        data, given = self.top / "data", set()
        data.joinpath(*"d" * 100).mkdir(parents=True)
        (data / "file").touch()

        limits = resource.getrlimit(resource.RLIMIT_NOFILE)
        self.addCleanup(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        with mock.patch.object(self.node.accounts, "give", lambda descriptor: given.add(os.fstat(descriptor).st_ino)):
            resource.setrlimit(resource.RLIMIT_NOFILE, (50, limits[1]))
            self.node.accounts.give_data()

        self.assertLessEqual({path.stat().st_ino for path in (data, data / "d", data / "file")}, given)


class Interpreters(Case):
    def prepare(self, service):
        settings = self.settings(directory=BUNDLE, build={"timeout_s": 1, "dockerfile": "Dockerfile"},
                                 files=[{"path": "%c/script", "content": "#!/no/python\n", "mode": "0755"}],
                                 services=[{"name": "web", "command": ["CMD", "%p"]}, {"name": "other", **service}])
        os.makedirs(settings.tree)

        update = Update(self.node, Versions(self.node), settings, Occasion())
        with mock.patch.object(update, "store_settings"):
            update.prepare()

    def test_a_script_beside_the_image_needs_its_interpreter_on_the_node(self):
        with self.assertRaises(Refusal) as caught:
            self.prepare({"command": ["%c/script"]})
        self.assertIn("begins with #!/no/python, which the node does not have", caught.exception.message)

    def test_a_script_in_the_image_does_not(self):
        self.prepare({"command": ["%c/script", "%p"]})

    def test_a_script_in_a_container_does_not(self):
        self.prepare({"command": ["%c/script"], "container": {"image": "other"}})


class ImageFiles(Case):
    """A build writes them, so a link among them may lead to any file of the node."""

    def with_volumes(self, *volumes):
        container = {"image": "other", "volumes": list(volumes)}
        return self.settings(services=[{"name": "db", "command": ["CMD"], "container": container}])

    def config_file(self, settings):
        image = Path(entry_for(self.node, settings, settings.services["db"], False).image)
        image.mkdir(parents=True)
        return image / "config.json"

    def test_a_named_volume_takes_the_place_of_a_declared_one(self):
        settings = self.with_volumes("named:/a")
        self.config_file(settings).write_text(json.dumps({"Volumes": {"/a/": {}, "/b": {}}}))

        self.assertEqual(mounted_places(self.node, settings), {".volumes/named": "db:/a", ".volumes/.db/b": "db:/b"})

    def test_a_linked_configuration_is_not_read(self):
        settings = self.with_volumes("named:/a")
        (self.top / "elsewhere").write_text(json.dumps({"Volumes": {"/b": {}}}))
        self.config_file(settings).symlink_to(self.top / "elsewhere")

        self.assertEqual(mounted_places(self.node, settings), {".volumes/named": "db:/a"})

    def test_a_linked_digest_is_not_pinned(self):
        image = Path(self.node.layout.builds, "fetching/.image")
        (image / "root").mkdir(parents=True)
        (self.top / "elsewhere").write_text("sha256:" + "1" * 64)
        (image / "digest").symlink_to(self.top / "elsewhere")

        with mock.patch("updater.image.run_step_in_space"), self.assertRaises(OSError):
            fetch_images(self.node, self.with_volumes(), {})
        self.assertEqual(self.node.state.tools, {})


if __name__ == "__main__":
    unittest.main(verbosity=2)
