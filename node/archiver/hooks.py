"""Runs the commands of workload.backup around a transfer of files."""
import subprocess
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Iterator

from postgresql.server import Failure, Settings


def is_held(layout: Settings) -> bool:
    """Whether a command of the user's holds the files still, or writes some."""
    return layout.get("before") not in (None, ["true"])


def is_backup_of_older_core(words: list[bytes], deployment: bytes) -> bool:
    """Cores up to 1.1 don't mark the shell of a backup, so only its script identifies it."""
    return deployment in words and any(b"await_operator;" in word for word in words)


class Hooks:
    def __init__(self, settings: Settings, home: Path) -> None:
        self.settings = settings
        self.layout = settings["layout"]["files"]
        self.held = home / "held"
        self.timeout_s = self.layout.get("timeout_s", 300)

    def is_backup_at_work(self) -> bool:
        """`memories backup` runs the same commands, and its `after` waits in a shell: operations/backup/hooks.c."""
        deployment = self.settings["deployment_id"].encode()
        for path in Path("/proc").glob("[0-9]*/cmdline") if "after" in self.layout else []:
            with suppress(OSError):
                words = path.read_bytes().split(b"\0")
                if b"memories_backup=" + deployment in words or is_backup_of_older_core(words, deployment):
                    return True
        return False

    def run_hook(self, which: str) -> None:
        guard = ["timeout", "-k5", str(self.timeout_s), "sh", "-c", self.settings["as_root"], "sh"]
        if self.layout.get(which) and (code := subprocess.call(guard + self.layout[which], umask=0o22)):
            raise Failure(f"workload.backup.{which} exited with code {code}")

    def let_go(self) -> None:
        if self.held.exists() and not self.is_backup_at_work():
            self.run_hook("after")
        self.held.unlink(missing_ok=True)

    @contextmanager
    def held_still(self) -> Iterator[None]:
        """After a kill, the next process lets go."""
        self.held.touch()
        try:
            self.run_hook("before")
            yield
        finally:
            self.let_go()
