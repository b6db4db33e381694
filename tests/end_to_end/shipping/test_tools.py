"""Which version of a tool a project gets, the advice if there is none, and which files an installation sees."""
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from types import SimpleNamespace

from updater.base import Refusal, digest_of
from updater.build import inputs_of
from updater.recipes import steps_of
from updater.settings import Build
from updater.tools import Toolbox

OFFERED = {
    "ruby": "2.7.2 3.1.2 3.2.2 3.3.3 3.3.6 3.4.8 4.0.6", "node": "20.9.0 20.20.2 22.13.0 22.17.0 22.22.3 24.16.0",
    "python": "3.11.9 3.12.3 3.12.15 3.13.3 3.13.16 3.14.8", "uv": "0.6.9 0.9.5 0.9.30 0.12.21",
    "go": "1.22.12 1.24.13 1.25.10 1.26.3", "rust": "1.84.0 1.85.1 1.96.0", "elixir": "1.17.3 1.19.5",
    "java": "8.0.412 11.0.30 17.0.18 21.0.10 25.0.2", "gradle": "8.11.1 9.0.0 9.3.1", "pnpm": "9.5.0 9.15.9 10.1.0",
}
WRAPPER = "gradle/wrapper/gradle-wrapper.properties"
RUFF = '[tool.ruff]\nrequired-version = "==0.6.9"\n'
CHOICES = [
    ("uv", {"pyproject.toml": RUFF}, "0.12.21"),
    ("uv", {"pyproject.toml": '[tool.uv]\npackage = false\n[tool.black]\nrequired-version = "24"\n'}, "0.12.21"),
    ("uv", {"pyproject.toml": RUFF + '[tool.uv]\nx = [\n  "a",\n]\nrequired-version = "<0.10"\n'}, "0.9.30"),
    ("uv", {"uv.toml": 'required-version = "==0.9.5"'}, "0.9.5"),
    ("elixir", {".tool-versions": "erlang 27.1\nelixir 1.17.3-otp-27\n"}, "1.17.3"),
    ("python", {"pyproject.toml": '[tool.ty.environment]\npython = ".venv"\n'}, "3.13.16"),
    ("python", {"pyproject.toml": '[project]\nrequires-python = ">=3.11"\n'
                                  '[tool.poetry.dependencies]\npython = ">=3.11,<3.13"\n'}, "3.12.15"),
    ("python", {".python-version": "3.12", "pyproject.toml": 'requires-python = "==3.12.3"'}, "3.12.3"),
    ("ruby", {".ruby-version": "3.3", "Gemfile": 'ruby "3.3.3"'}, "3.3.3"),
    ("ruby", {"Gemfile": 'ruby ">= 3.1"', "Gemfile.lock": "RUBY VERSION\n   ruby 3.2.9p1\n"}, "3.2.2"),
    ("ruby", {"Gemfile.lock": "RUBY VERSION\n   ruby 3.0.6p216\n"}, "3.1.2"),
    ("go", {"go.work": "go 1.22\n\ntoolchain go1.25.1\n"}, "1.25.10"),
    ("go", {"go.mod": "go 1.24.0\ntoolchain go1.22.1\n"}, "1.24.13"),
    ("rust", {"rust-toolchain": "1.84.0", "rust-toolchain.toml": 'channel = "1.85"'}, "1.84.0"),
    ("rust", {"rust-toolchain.toml": 'channel = "1.85.1-x86_64-unknown-linux-gnu"'}, "1.85.1"),
    ("java", {"pom.xml": "<maven.compiler.source>1.7</maven.compiler.source>"}, "8.0.412"),
    ("java", {".tool-versions": "java graalvm-community-17"}, "17.0.18"),
    ("java", {"build.gradle": "sourceCompatibility = '11'", WRAPPER: "x/gradle-9.1.0-bin.zip"}, "17.0.18"),
    ("java", {"build.gradle": "sourceCompatibility = javaVersion\nversion = '3.0'"}, "21.0.10"),
    ("java", {"gradle/gradle-daemon-jvm.properties": "toolchainVersion=25"}, "25.0.2"),
    ("gradle", {"build.gradle": "JavaLanguageVersion.of(25)"}, "9.3.1"),
    ("gradle", {"build.gradle": "JavaLanguageVersion.of(21)"}, "8.11.1"),
]
# the tool, the version to choose, and each file before and after the advice
ADVICE = [
    ("ruby", "3.3.6", {".ruby-version": ("ruby-3.3.9\n", "ruby-3.3.6\n"),
                       "Gemfile": ("ruby '3.3.9' # ours\n", "ruby '3.3.6' # ours\n"),
                       "Gemfile.lock": ("RUBY VERSION\n   ruby 3.3.9p170\n", "RUBY VERSION\n   ruby 3.3.6\n")}),
    ("ruby", "3.3.6", {".ruby-version": ("3.3", "3.3"), "Gemfile": ('ruby "~> 3.3.9"', 'ruby "~> 3.3.6"')}),
    ("ruby", "3.1.2", {".tool-versions": ("ruby 3.0.6", "ruby 3.1.2")}),
    ("node", "22.22.3", {".nvmrc": ("v22.14.0", "v22.22.3"),
                         "package.json": ('{"engines":{"npm":"10","node":"22.14.x"},"a":1}',
                                          '{"engines":{"npm":"10","node":"22.22.x"},"a":1}')}),
    ("node", "20.20.2", {".nvmrc": ("lts/hydrogen", "20.20.2")}),
    ("pnpm", "9.15.9", {"package.json": ('{"packageManager": "pnpm@9.5.7+sha512.ab"}',
                                         '{"packageManager": "pnpm@9.15.9"}')}),
    ("python", "3.13.16", {"pyproject.toml": ('requires-python = "==3.13.4"', 'requires-python = "==3.13.16"')}),
    ("python", "3.12.15", {"pyproject.toml": ('requires-python = ">3.12.20, <3.13"',
                                              'requires-python = ">=3.12.15, <3.13"')}),
    ("uv", "0.9.30", {"uv.toml": ('required-version = "==0.9.1"', 'required-version = "==0.9.30"')}),
    ("go", "1.26.3", {"go.mod": ("go 1.25.0\ntoolchain go1.26.5\n", "go 1.25.0\ntoolchain go1.26.3\n")}),
    ("go", "1.26.3", {"go.mod": ("go 1.26.4\ntoolchain go1.26.5\n", "go 1.26.3\n\n")}),
    ("rust", "1.84.0", {"rust-toolchain.toml": ('channel = "1.84.1"', 'channel = "1.84.0"'),
                        "Cargo.toml": ('rust-version = "1.84.1"', 'rust-version = "1.84.0"')}),
    ("elixir", "1.17.3", {".tool-versions": ("elixir 1.17.2-otp-27", "elixir 1.17.3-otp-27")}),
]
# the language, its files, and one of them that the installation has to see
SEEN = [
    ("ruby", {"Gemfile": "gemspec", "Gemfile.lock": ""}, "Gemfile.lock"),
    ("ruby", {"Gemfile": "require_relative 'lib/v'", "lib/v.rb": ""}, "lib/v.rb"),
    ("ruby", {"Gemfile": "Dir['*/Gemfile'].each { |f| eval File.read(f) }", "a/Gemfile": ""}, "a/Gemfile"),
    ("ruby", {"Gemfile": "ruby file: 'mise.toml'", "mise.toml": ""}, "mise.toml"),
    ("ruby", {"Gemfile": "gem 'a', :path=>'a'", "a/a.gemspec": ""}, "a/a.gemspec"),
    ("ruby", {"gems.rb": "source 'x'", "gems.locked": ""}, "gems.locked"),
    ("python", {"uv.lock": 'source = { virtual = "m" }', "m/pyproject.toml": ""}, "m/pyproject.toml"),
    ("python", {"uv.lock": 'source = { registry = "wheels" }', "wheels/a.whl": ""}, "wheels/a.whl"),
    ("python", {"poetry.lock": "", "pyproject.toml": '[project]\nname = "My-Shop"\n', "src/my_shop/__init__.py": ""},
     "src/my_shop/__init__.py"),
    ("python", {"requirements.txt": "./a --config-settings=x=y", "a/setup.py": ""}, "a/setup.py"),
    ("python", {"requirements.txt": "a-1.tar.bz2", "a-1.tar.bz2": ""}, "a-1.tar.bz2"),
]
UNSEEN = [
    ("ruby", {"Gemfile": "ruby file: '.ruby-version'\n# Dir\ngem 'a', require: false"}),
    ("ruby", {"Gemfile": "ruby File.read('.ruby-version').strip"}),
    ("python", {"uv.lock": 'source = { virtual = "." }\nsource = { registry = "https://example.org" }'}),
    ("python", {"poetry.lock": "", "pyproject.toml": '[project]\nname = "a"\n', "src/other/__init__.py": ""}),
]
# What stands for the command in the keys of release 1.1.
RELEASED = [
    ("go", {"go.mod": ""}, "4d3a6dda6dee"),
    ("rust", {"Cargo.toml": ""}, "67aba12c5251"),
    ("ruby", {"Gemfile": ""}, "8c4d5cd33137"),
    ("node", {"package.json": "{}"}, "1bbd7c909ecf"),
    ("node", {"package.json": "{\"scripts\": {\"prepare\": \"a\"}}"}, "9c3d58544f1e"),
    ("java", {"pom.xml": "", "mvnw": "", ".mvn/wrapper/maven-wrapper.properties": ""}, "aa62ea4efb21"),
]


class Offline(Toolbox):
    def offered(self, name):
        return OFFERED[name].split()

    def needed(self):
        return []


class Tests(unittest.TestCase):
    def project(self, files):
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)

        for name, content in files.items():
            Path(directory.name, name).parent.mkdir(parents=True, exist_ok=True)
            Path(directory.name, name).write_text(content)
        return directory.name

    def choose(self, tool, files, own="project", recorded=None):
        tree = self.project(files)
        self.warnings = []
        node = SimpleNamespace(layout=SimpleNamespace(data=tree), state=SimpleNamespace(tools={}),
                               warn=self.warnings.append)

        return Offline(node, Build(1, tools={tool: own}), tree, recorded or {}).choose(tool)

    def refusal(self, *arguments):
        with self.assertRaises(Refusal) as caught:
            self.choose(*arguments)
        return caught.exception.message

    def installation(self, language, files):
        return steps_of(Build(1, language, tools={}), self.project(files), set(files))[0]

    def seen(self, language, files):
        manifest = [SimpleNamespace(path=path, kind="file") for path in files]
        return [entry.path for entry in inputs_of(self.installation(language, files), manifest)]

    def test_choices(self):
        for tool, files, version in CHOICES:
            with self.subTest(files=files):
                self.assertEqual(self.choose(tool, files), version)

    def test_a_recorded_choice_stays_unless_the_tool_would_refuse_it(self):
        files = {".ruby-version": "3.3", "Gemfile": 'ruby "~> 3.3"'}
        self.assertEqual(self.choose("ruby", files, recorded={"ruby 3.3": "3.3.3"}), "3.3.3")

        files["Gemfile"] = 'ruby "3.3.6"'
        self.assertEqual(self.choose("ruby", files, recorded={"ruby 3.3": "3.3.3"}), "3.3.6")

    def test_following_the_advice_gives_its_version(self):
        for tool, version, changes in ADVICE:
            with self.subTest(changes=changes):
                files = {name: before for name, (before, _) in changes.items()}
                message = self.refusal(tool, files)
                self.assertIn(f"Choose {tool} {version}: ", message)

                for name, old, new in re.findall(r"in (\S+), (?:replace|remove) `(.*?)`(?: with `(.*?)`)?", message):
                    files[name] = files[name].replace(old, new)
                self.assertEqual(files, {name: after for name, (_, after) in changes.items()})
                self.assertEqual(self.choose(tool, files), version)
                self.assertEqual(self.warnings, [])

    def test_advice_renews_a_lock_file_only_if_its_source_changes(self):
        files = {"pyproject.toml": 'requires-python = "==3.13.4"', "uv.lock": ""}
        self.assertIn("then run `uv lock`", self.refusal("python", files))

        files = {"pyproject.toml": 'requires-python = ">=3.13"', "uv.lock": "", ".python-version": "3.13.4"}
        self.assertNotIn("uv lock", self.refusal("python", files))

    def test_advice_for_the_configuration(self):
        message = self.refusal("ruby", {"Gemfile": 'ruby "3.3.9"'}, "3.3.9")
        self.assertIn('in workload.build.tools, write `ruby: "3.3.6"`', message)
        self.assertIn('with `ruby "3.3.6"`', message)

    def test_a_warning_has_the_line_that_agrees(self):
        self.choose("node", {".nvmrc": "22", "package.json": '{"engines": {"node": "22.14.0"}}'})
        self.assertIn('with `"node": "22.22.3"`', self.warnings[0])

    def test_an_installation_sees_what_its_tool_reads(self):
        for language, files, path in SEEN:
            with self.subTest(files=files):
                self.assertIn(path, self.seen(language, files))

    def test_other_code_installs_nothing(self):
        for language, files in UNSEEN:
            with self.subTest(files=files):
                self.assertNotIn("code", self.seen(language, {**files, "code": ""}))

    def test_settings_of_bundler_that_hide_the_gems(self):
        for line, warns in ('PATH: ".gems"', True), ('WITHOUT: "production"', True), ('PATH: "vendor/bundle"', False):
            step = self.installation("ruby", {"Gemfile": "", ".bundle/config": "BUNDLE_" + line})
            self.assertEqual(".bundle/config" in step.caveat, warns, line)

    def test_mavens_wrapper_without_unzip(self):
        files = {"pom.xml": "", "mvnw": "exit 3", ".mvn/wrapper/maven-wrapper.properties": "distributionSha256Sum=ab"}
        tree = self.project(files)
        for program in "sh", "grep":
            Path(tree, program).symlink_to(shutil.which(program))

        result = subprocess.run(self.installation("java", files).command, cwd=tree, env={"PATH": tree},
                                capture_output=True, text=True)
        self.assertEqual(result.returncode, 3)
        self.assertIn("packages: [{name: unzip}]", result.stdout)

    def test_released_builds_keep_their_keys(self):
        for language, files, digest in RELEASED:
            step = self.installation(language, files)
            self.assertEqual(digest_of([step.name or step.command, step.outputs])[:12], digest, files)


if __name__ == "__main__":
    unittest.main()
