"""Ranges of versions, where projects name them, and what keeps the two tables of tools alike."""
import json
import os
import random
import tempfile
import unittest
from pathlib import Path

from updater.commands import Mask
from updater.languages import LANGUAGES, TOOLS, installer_for
from updater.release import database_variables
from updater.settings import Release
from updater.tools import demands_of
from updater.versions import Range

# the range, versions within it, versions outside
RANGES = [
    ("22", "22.0.0 22.9.1", "21.9.9 23.0.0 220.0"), ("v22.12.0", "22.12.0", "22.12.1"), ("22.x", "22.1.0", "23.0.0"),
    ("*", "1 26.1.0", ""), ("", "3.13.1", ""), (">=18", "18.0.0 26.0.0", "17.9.9"), (">18", "19.0.0", "18.20.5"),
    ("<=20", "20.20.2", "21.0.0"), (">= 20.9 < 23", "20.9.0 22.22.0", "20.8.9 23.0.0"),
    ("^20.19.0 || >=22.12.0", "20.19.0 20.20.2 24.0.0", "20.18.9 21.7.0 22.11.0"),
    ("18 - 20", "18.0.0 20.9.0", "21.0.0"),
    ("~22.4.1", "22.4.9", "22.4.0 22.5.0"), ("~22", "22.9.0", "23.0.0"), ("^0.7.2", "0.7.9", "0.8.0"),
    ("~=3.11", "3.11.0 3.14.1", "3.10.9 4.0"), ("~=3.11.2", "3.11.9", "3.12.0"), ("==3.12.*", "3.12.7", "3.13.0"),
    (">=3.9,!=3.10.*,<3.13", "3.9.0 3.12.9", "3.10.4 3.13.0"), ("'~> 3.3', '>= 3.3.5'", "3.3.6 3.4.1", "3.3.4 4.0.0"),
    ("3.2.1-p31", "3.2.1", "3.2.2"), ("^8.1|^7.4", "7.4.27 8.5.4", "8.0.14"), ("1.22.0", "1.22", "1.22.1"),
]
PROJECTS = [
    ("node", ".nvmrc", "# ours\r\nlts/jod\r\n", "lts/jod"),
    ("node", ".tool-versions", "ruby 3\nnodejs 20.1.0 # x", "20.1.0"),
    ("node", "mise.toml", '[tools]\nnode = { version = "22" }', "22"),
    ("node", "package.json", '{"dependencies": {"node": "1"}, "engines": {"npm": "9", "node": ">=20"}}', ">=20"),
    ("python", ".python-version", "\ufeff3.12\n", "3.12"), ("python", "runtime.txt", "python-3.11.4", "3.11.4"),
    ("python", "pyproject.toml", "[tool.poetry.dependencies]\npython = '^3.10'", "^3.10"),
    ("go", "go.mod", "module a\n\ngo 1.22\ntoolchain go1.24.2\n", ">=1.24.2"),
    ("ruby", ".ruby-version", "ruby-3.3.6", "3.3.6"),
    ("ruby", "Gemfile", "ruby '>= 3.2', '< 4.0'\n", "'>= 3.2', '< 4.0'"),
    ("java", ".tool-versions", "java temurin-21.0.2", "21.0.2"),
    ("java", "system.properties", "java.runtime.version=1.8", "8"),
    ("java", "pom.xml", "<java.version>17</java.version>", ">=17"),
    ("rust", "rust-toolchain.toml", '[toolchain]\nchannel = "1.88.0"', "1.88.0"),
    ("pnpm", "package.json", '{"packageManager": "pnpm@9.5.0+sha512.ab"}', "9.5.0"),
]


class Tests(unittest.TestCase):
    def test_ranges(self):
        for text, within, outside in RANGES:
            found = [version for version in (within + " " + outside).split() if version in Range(text)]
            self.assertEqual(found, within.split(), text)
        for text in "nightly-2024-08-12", "3.13t", "pypy3.10", "lts/unknown", "22; rm", "1.0rc1":
            self.assertRaises(ValueError, Range, text)

    def test_any_text_is_a_range_or_refused(self):
        chance, accepted = random.Random(1), 0
        for _ in range(20000):
            text = "".join(chance.choices("0123..  ||<>=~^!-x*v,", k=chance.randrange(9)))
            try:
                either = Range(text + " || 7.7.7")
            except ValueError:
                continue
            accepted += 1
            self.assertTrue("7.7.7" in either or text.rstrip().endswith("-"), text)
        self.assertGreater(accepted, 2000)

    def test_projects(self):
        for tool, name, content, wanted in PROJECTS:
            with tempfile.TemporaryDirectory() as tree:
                Path(tree, name).write_text(content, encoding="utf-8")
                self.assertEqual(next(demands_of(tool, tree)).text, wanted, content)

    def test_package_manager_goes_before_a_stray_lock_file(self):
        with tempfile.TemporaryDirectory() as tree:
            for name in "pnpm-lock.yaml", "yarn.lock", "bun.lock":
                Path(tree, name).touch()
            for manager in "pnpm", "yarn", "bun", "npm":
                Path(tree, "package.json").write_text(json.dumps({"packageManager": manager + "@1"}))
                self.assertEqual(installer_for("node", tree).run_script, manager + " run")

    def test_schema_names_the_table(self):
        schema = json.loads(Path(os.environ["srcdir"], "operations/schemas/config.json").read_text())
        build = schema["$defs"]["memories_workload"]["properties"]["build"]["properties"]
        self.assertEqual(set(build["language"]["enum"]), set(LANGUAGES))
        self.assertEqual({*build["tools"]["propertyNames"]["enum"], "micromamba"}, set(TOOLS))

    def test_mask_hides_what_reads_divide(self):
        chance = random.Random(2)
        for _ in range(500):
            text = b"".join(chance.choices([b"abab-c", b"ab", b"a", b" ", b"c"], k=12)) + b"\n"
            cuts, mask = sorted(chance.choices(range(len(text)), k=6)), Mask(["abab-c", ""])
            shown = b"".join(mask.apply(text[start:end]) for start, end in zip([0, *cuts], [*cuts, len(text)]))
            self.assertEqual(shown, text.replace(b"abab-c", b"***"))


class Databases(unittest.TestCase):
    def test_a_standalone_tells_another_database_as_a_swarm_does(self):
        table = Path(os.environ["srcdir"], "tests/unit/plugins/topologies/swarmed/database_changes.json")
        for name, *values, is_another in json.loads(table.read_text()):
            before, after = (database_variables(Release([], {name: value})) for value in values)
            self.assertEqual(before != after, is_another, (name, values))


if __name__ == "__main__":
    unittest.main()
