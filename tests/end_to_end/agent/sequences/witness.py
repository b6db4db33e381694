"""The fourth invariant: what memories reports is true. The witness runs commands, and checks them with a client.

untrue      a command prints the status `running`, and a write or a read fails
incomplete  a backup succeeds, and restoring it fails or lacks an acknowledged write that the backup has not named
leaked      a current or previous secret is in the output of a command
"""
import contextlib
import dataclasses
import itertools
import json
import pathlib
import re
import subprocess
import tempfile
import threading
import time
import urllib.parse
from typing import Callable

import clients
from basics import PATIENCE_S, TROUBLE, Word, memories
from oracle import violate
from watch import trace

# In a report, in the result of a change, and in a row of `list`. The states in `services` are those of processes.
RUNNING = re.compile(r"^Status: running|^\w.* deployment \S+.*: running|^\S+-\d{8}-\d{6}.* running +\d{4}-", re.M)
QUERIES = ("status", "show", "list", "wait")
REQUEST_S = 10
# On a busy machine, a cluster can begin an election at any time.
RETRY_S = 5
# From SIGTERM to SIGKILL, for a command that is past its limit
STOP_S = 15

LineHandler = Callable[[subprocess.Popen[str], int], None]


@dataclasses.dataclass(frozen=True)
class Result:
    command: str
    code: int
    output: str
    errors: str

    def says_running(self) -> bool:
        try:
            document = json.loads(self.output)
        except ValueError:
            return bool(RUNNING.search(self.output))
        entries = document if isinstance(document, list) else [document]
        return any(entry.get("status") == "running" for entry in entries)


@dataclasses.dataclass(frozen=True)
class Backup:
    path: pathlib.Path
    marks: frozenset[int]
    attachments: frozenset[int] = frozenset()
    needs_file: bool = False  # its own configuration may not work


def execute(words: tuple[Word, ...], limit_s: float, on_line: LineHandler | None) -> Result:
    """Calls on_line with the number of each line of standard error."""
    errors = ""
    with tempfile.TemporaryFile("w+", errors="replace") as output:
        with subprocess.Popen(["memories", *words], stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.PIPE,
                              text=True, errors="replace") as process:
            timers = [threading.Timer(limit_s, process.terminate), threading.Timer(limit_s + STOP_S, process.kill)]
            for timer in timers:
                timer.daemon = True
                timer.start()

            for number, line in enumerate(process.stderr or (), 1):
                errors += line
                trace(f"      {line.rstrip()[:400]}")
                if on_line:
                    on_line(process, number)

        for timer in timers:
            timer.cancel()
        output.seek(0)
        return Result(str(words[0]), process.returncode, output.read(), errors)


class Witness:
    def __init__(self, directory: pathlib.Path, client_kind: str) -> None:
        self.directory, self.client_kind = directory, client_kind
        self.numbers = itertools.count(1000)  # above the marks that life.py writes
        self.acknowledged: set[int] = set()
        self.backups: list[Backup] = []
        self.secrets: set[str] = set()
        self.texts: list[tuple[str, str]] = []  # each with its source

    # ---- The client ----

    def connect(self, deployment_id: str) -> None:
        self.id = deployment_id
        self.first_status = memories("status", self.id)
        self.renew_credentials()

    def renew_credentials(self) -> None:
        """Does not run `status`, whose findings would correct what other commands report."""
        secrets = self.directory / "state" / "secrets" / self.id
        self.client = clients.KINDS[self.client_kind](self.first_status, secrets)
        if self.client.token:
            self.secrets.add(self.client.token)

    def write(self, timeout_s: float) -> None:
        number = next(self.numbers)
        self.client.write(str(number), clients.mark(number), timeout_s)
        self.acknowledged.add(number)

    def probe(self) -> str | None:
        """Returns why a write and a read fail, or None."""
        deadline = time.monotonic() + RETRY_S
        while True:
            try:
                self.write(REQUEST_S)
                self.client.read(REQUEST_S)
                return None
            except TROUBLE as error:
                trace(f"    the client gets {error!r}")
                if time.monotonic() > deadline:
                    return repr(error)

            time.sleep(1)
            with contextlib.suppress(AssertionError, LookupError, OSError):  # `env` may fail too
                self.renew_credentials()

    # ---- Commands ----

    def record(self, *words: Word, limit_s: float = 2 * PATIENCE_S, on_line: LineHandler | None = None) -> Result:
        result = execute(words, limit_s, on_line)
        trace(f"    {result.command} has ended with {result.code}" + ", and says running" * result.says_running())
        self.texts.append((result.command, result.output + result.errors))
        self.collect_secrets()
        return result

    def run(self, *words: Word, limit_s: float = 2 * PATIENCE_S, on_line: LineHandler | None = None) -> Result:
        result = self.record(*words, limit_s=limit_s, on_line=on_line)
        if result.code == 0 and result.command == "deploy":
            self.connect(re.findall(r"^Deployment ID: (.*)", result.output, re.M)[0])

        failure = self.probe() if result.says_running() else None
        if failure and result.command in QUERIES:  # a watchdog may have begun a change since the query
            failure = self.probe() if self.record(*words, limit_s=limit_s).says_running() else None
        if failure:
            trace(result.output)
            violate(f"untrue {result.command}", f"it says running, and the client gets {failure}")
        return result

    # ---- Backups ----

    def add_backup(self, backup: Backup, result: Result) -> None:
        """It owes everything that its command has not named as omitted."""
        text = result.output + result.errors
        if "attachments" in text:
            backup = dataclasses.replace(backup, attachments=frozenset())
        if "may lack the latest writes" in text:
            oldest = sorted(backup.marks)[:1]
            backup = dataclasses.replace(backup, marks=frozenset(oldest))
        if "a configuration that has never run successfully" in text:
            backup = dataclasses.replace(backup, needs_file=True)
        if result.code == 0 or "the backup was written" in text:
            self.backups.append(backup)

    def check_restored(self, backup: Backup) -> None:
        try:
            missing = backup.marks - self.client.read(PATIENCE_S)
            if backup.attachments:
                attachments = self.client.ask(PATIENCE_S, "GET", "/files/attachments")
                missing |= backup.attachments - clients.marks_in(attachments)
        except TROUBLE as error:
            violate("incomplete", f"the data of {backup.path.name} can't be read: {error!r}")
            return

        trace(f"    restored: {len(backup.marks | backup.attachments) - len(missing)} writes")
        if missing:
            violate("incomplete", f"{backup.path.name} lacks the acknowledged writes {sorted(missing)}")

    def check_backups(self) -> None:
        """Deletes the deployment, so that nothing but the backup can supply the data."""
        for backup in self.backups:
            for deployment in memories("list"):
                self.run("delete", deployment["id"], "--allow-data-loss")

            file = [self.directory / "subject.json"] if backup.needs_file else []
            if self.run("deploy", *file, "--from", backup.path, "--timeout", str(PATIENCE_S)).code:
                violate("incomplete", f"{backup.path.name} can't be deployed")
            else:
                self.check_restored(backup)
                self.run("logs", self.id, "--lines", "all")

    # ---- Secrets ----

    def collect_secrets(self) -> None:
        """Those that shop.py has received, and a line of each private key."""
        with contextlib.suppress(FileNotFoundError):
            self.secrets.update((self.directory / "received").read_text().split())
        with contextlib.suppress(FileNotFoundError):
            for path in self.directory.glob("state/secrets/**/*.key"):
                self.secrets.update(path.read_text(errors="replace").splitlines()[2:3])

    def check_secrets(self) -> None:
        """Comes last, because a secret can be printed before the witness knows it."""
        forms = self.secrets | {urllib.parse.quote(secret, safe="") for secret in self.secrets}
        trace(f"    searched: {len(self.texts)} outputs for {len(self.secrets)} secrets")
        for (source, text), form in itertools.product(self.texts, forms):
            if form in text:
                violate(f"leaked by {source}", repr(text[:text.index(form) + len(form)][-200:]))
