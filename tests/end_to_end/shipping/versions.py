"""Takes an application through sequences of changes on `local`; versions.sh runs this.

Version N needs schema N or a later one, and its migration refuses a later one, as Alembic does.
"""
import json
import random
import re
import subprocess
import sys
import time
from pathlib import Path

MIGRATE = """set -e
version=$(cat version) schema=$(cat "$1/schema" 2>/dev/null || echo 0)
[ ! -e unmigratable ]
cp version assets
[ "$schema" -le "$version" ] || { echo "unknown revision $schema"; exit 1; }
echo "$version" >"$1/schema"
"""
# It reads the schema once, as programs do, and answers each question with that and with what its tree has now.
SERVE = """cd "${0%/*}" && [ ! -e broken ] || exit 1
schema=$(cat "$1/schema")
[ "$schema" -ge "$(cat version)" ] || [ ! -e "$1/.memories-released" ] || : >"$2/too-early"
while sleep 0.1; do
    [ -e "$2/question" ] || continue
    echo $(cat version built assets) "$schema" >"$2/question"
    mv "$2/question" "$2/answer"
done
"""
STEPS = ["update"] * 3 + ["rollback", "restore", "backup"] * 2 + [
    "broken", "unmigratable", "unbuildable", "untold", "from", "restart"]


def memories(*words, works=True):
    result = subprocess.run(["memories", *map(str, words)], text=True, capture_output=True)
    assert (result.returncode == 0) == works, (words, result.stdout, result.stderr)
    return result.stdout


class Walk:
    """The model: `releases` has the version of each release, `backups` the version and the schema of each backup."""

    def __init__(self, top):
        self.top, self.app, self.file = top, top / "app", top / "a.json"
        self.app.mkdir(parents=True)
        (self.app / "migrate").write_text(MIGRATE)
        (self.app / "serve").write_text(SERVE)
        (self.app / "version").write_text("1\n")
        self.file.write_text(json.dumps({"topology": "standalone", "provider": "local", "name": "a", "config": {
            "update": {"watch_s": 1}, "workload": {
                "directory": "app", "build": {"command": "test ! -e unbuildable && cp version built"},
                "release": ["sh", "migrate", "%d"], "command": ["sh", "%p/serve", "%d", str(top)],
                "health": {"start_period_s": 0}}}}))
        self.newest, self.schema, self.releases, self.backups = 1, 1, [1], []
        self.history, self.on_node = {1}, {1}
        memories("deploy", self.file)

    def update(self, fault=None):
        self.newest += 1
        (self.app / "version").write_text(f"{self.newest}\n")
        if fault:
            (self.app / fault).touch()
        memories("update", "a", self.file, works=not fault)
        if fault:
            (self.app / fault).unlink()
        else:
            self.releases.append(self.newest)
        if fault in (None, "broken"):
            self.migrate(self.newest)

    def migrate(self, version):
        self.schema = max(self.schema, version)
        self.history = self.history | {version}
        self.on_node.add(version)

    def rollback(self, choice):
        listed = list(enumerate(self.releases, 1))[-10:]
        number, version = listed[choice % len(listed)]
        if version != self.releases[-1]:
            memories("rollback", "a", number)
            self.releases.append(version)
            self.migrate(version)

    def backup(self, tells):
        """Backups of earlier releases lack the list."""
        resources = json.loads(memories("show", "a", "--json"))["resources"]
        told = Path(next(each["outputs"]["data_directory"] for each in resources if each.get("node")),
                    ".memories-released")
        if not tells:
            told.rename(self.top / "told")
        file = self.top / f"{len(self.backups)}.backup"
        memories("backup", "a", file)
        if not tells:
            (self.top / "told").rename(told)
        self.backups.append((file, self.releases[-1], self.schema, self.history if tells else set()))

    def restore(self, choice):
        """Later data are refused if nothing shows that they come from this version, or from one that followed it."""
        file, version, schema, history = self.backups[choice % len(self.backups)]
        present = self.releases[-1]
        works = schema <= present or version == present or any(each >= present for each in history & self.on_node)
        memories("restore", "a", file, "--yes", works=works)
        if works:
            self.schema, self.history = schema, history
            self.migrate(present)

    def deploy_from(self, choice):
        file, version, self.schema, self.history = self.backups[choice % len(self.backups)]
        memories("delete", "a")
        memories("deploy", "--from", file)
        self.releases, self.on_node = [version], set()
        self.migrate(version)

    def take(self, step):
        verb, choice = re.fullmatch(r"(\D+)(\d*)", step).groups()
        if verb in ("backup", "untold"):
            self.backup(tells=verb == "backup")
        elif verb == "restart":
            memories("restart", "a")
        elif verb in ("rollback", "restore", "from"):
            {"rollback": self.rollback, "restore": self.restore, "from": self.deploy_from}[verb](int(choice))
        else:
            self.update(None if verb == "update" else verb)

    def check(self):
        answer, deadline = self.top / "answer", time.monotonic() + 60
        (self.top / "question").touch()
        while not answer.exists():
            assert time.monotonic() < deadline, "the program does not run"
            time.sleep(0.05)
        found, expected = list(map(int, answer.read_text().split())), [self.releases[-1]] * 3 + [self.schema]
        assert found == expected, f"code, build, assets and schema are {found}, not {expected}"
        assert not (self.top / "too-early").exists(), "a program has started before its migration"
        answer.unlink()


def sequence_of(word):
    if not word.isdigit():
        return word.split(",")
    chance = random.Random(int(word))
    return ["backup", *(f"{chance.choice(STEPS)}{chance.randrange(10)}" for _ in range(14))]


for index, argument in enumerate(sys.argv[1:]):
    print(",".join(sequence_of(argument)), flush=True)
    walk = Walk(Path(f"walk{index}").resolve())
    for taken in sequence_of(argument):
        print(" ", taken, flush=True)
        walk.take(taken)
        walk.check()
    memories("delete", "a")
