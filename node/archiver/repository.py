"""An open archive: its own objects, and the repositories of pgBackRest and restic.

Both programs get all secrets in their environment.
"""
import copy
import json
import os
import re
import shutil
import subprocess
import tempfile
import threading
from contextlib import contextmanager, suppress
from functools import lru_cache
from pathlib import Path
from typing import Any, Callable, Iterator, Optional

from postgresql.server import MIB, UNHINDERED, Failure, Settings, as_options
from .objects import Objects, stretch_passphrase
from .places import open_place
from .programs import ProgramFailure, program_output

SMALL_REQUEST_S = 30
INCOMPLETE = 3  # restic's exit code for a snapshot that lacks files
TOO_OLD_HINT = "is this version of PostgreSQL supported?"  # pgBackRest's hint, in an error or a warning
CACHE_BYTES_MAX = 256 * MIB
ARGUMENTS_MAX = 500


def require_space(directory: Path, needed: int, what: str) -> None:
    """The services go on meanwhile, and need some too."""
    total, _, free = shutil.disk_usage(directory)
    if free - min(total // 10, 1 << 29) < needed:
        raise Failure(f"the disk has {free >> 20} MiB free, which is too little for {what} with {needed >> 20} MiB")


def in_batches(words: list[str]) -> Iterator[list[str]]:
    for first in range(0, len(words), ARGUMENTS_MAX):
        yield words[first:first + ARGUMENTS_MAX]


def as_pattern(path: object) -> str:
    return re.sub(r"[\\*?\[]", r"\\\g<0>", str(path))


def exclusion_options(paths: list[str], file: Path) -> list[str]:
    """The command line is limited, so it has only the paths that restic would not read back from a line of the file."""
    lines = []
    options = [f"--exclude-file={file}"]
    for pattern in map(as_pattern, paths):
        if pattern.isprintable() and not pattern.endswith(" "):
            lines.append(pattern.replace("$", "$$") + "\n")
        else:
            options.append(f"--exclude={pattern}")

    file.write_bytes(os.fsencode("".join(lines)))
    return options


@lru_cache
def version_at(path: str, changed_ns: int) -> tuple[int, ...]:
    text = subprocess.check_output([path, "version"], text=True)
    return tuple(map(int, re.findall(r"\d+", text)[:2]))


def program_version(program: str) -> tuple[int, ...]:
    """The package may be upgraded while the service runs."""
    path = shutil.which(program) or program
    return version_at(path, os.stat(path).st_ctime_ns)


class Repository:
    def __init__(self, access: Settings, scratch: Path) -> None:
        """access: {"to", "passphrase", "keys"}. scratch: for locks, caches and temporary files."""
        self.place = open_place(access)
        self.address = self.place.address
        self.scratch = scratch
        self.passphrase = access.get("passphrase") or ""
        self.objects = Objects(self.place, stretch_passphrase(self.passphrase))
        self.restic_turn = threading.RLock()  # One run at a time bounds the memory, and avoids conflicting locks.

    def in_directory(self, directory: str) -> "Repository":
        """For trials of pgBackRest with the same keys."""
        trial = copy.copy(self)
        trial.place = open_place({"to": directory})
        return trial

    def variables(self, **more: str) -> dict[str, str]:
        """The programs trust the same CA certificates as this process."""
        inherited = {name: os.environ[name] for name in ["SSL_CERT_FILE"] if name in os.environ}
        return {"PATH": os.getenv("PATH", os.defpath), "TMPDIR": str(self.scratch), "TZ": "UTC", **inherited,
                **self.place.variables(), **more}

    # ---- pgBackRest ----

    def pgbackrest_variables(self, log: Settings) -> dict[str, str]:
        options = {"repo1_path": os.path.join(self.place.path, "database", log["id"]),
                   "repo1_cipher_type": "aes-256-cbc", "repo1_cipher_pass": self.objects.key,
                   "lock_path": self.scratch / "locks" / log["id"], "spool_path": self.scratch,
                   "log_level_file": "off", "log_level_console": "off", "log_level_stderr": "warn",
                   "io_timeout": 20, "compress_type": "zst", "neutral_umask": "n"}
        if program_version("pgbackrest") >= (2, 39):
            options["repo1_bundle"] = "y"
        if program_version("pgbackrest") >= (2, 59):
            options["allow_root"] = "y"

        named = {f"PGBACKREST_{name.upper()}": str(value) for name, value in options.items()}
        return self.variables(PGOPTIONS=as_options(UNHINDERED), **named)

    def stanza(self, log: Settings, *arguments: object, timeout_s: float = 0) -> bytes:
        command = ["pgbackrest", "--no-config", "--stanza=db", *arguments]
        try:
            with program_output(command, self.pgbackrest_variables(log), timeout_s=timeout_s) as output:
                return bytes(output.read())
        except ProgramFailure as failure:
            if TOO_OLD_HINT in failure.messages:
                failure.args = (f"{failure}. This machine's pgBackRest is too old for that PostgreSQL: use the system "
                                "that wrote the archive, or install pgBackRest from apt.postgresql.org",)
            raise

    # ---- restic ----

    def trim_cache(self) -> None:
        """restic has no limit of its own, and fetches again whatever its cache lacks. Old listings go first."""
        files = []
        with suppress(OSError):
            for path in self.scratch.glob("cache/*/*/*/" + "[0-9a-f]" * 64):
                info = path.stat()
                files.append((path.parts[-3] != "data", info.st_mtime, info.st_blocks * 512, path))

            total = 0
            for _, _, size, path in sorted(files, reverse=True):
                total += size
                if total > CACHE_BYTES_MAX:
                    path.unlink()

    @contextmanager
    def restic_output(self, *arguments: object, verbosity: str = "--quiet", **options: Any) -> Iterator[Any]:
        command = ["restic", verbosity, "--json", *self.place.restic_options, *arguments]
        with self.restic_turn:
            variables = self.variables(RESTIC_PASSWORD=self.passphrase, RESTIC_CACHE_DIR=f"{self.scratch}/cache",
                                       RESTIC_PROGRESS_FPS="0.02", GOGC="20", GOMEMLIMIT="200MiB", GOMAXPROCS="1")
            try:
                with program_output(command, variables, on_watch=self.trim_cache, **options) as output:
                    yield output
            finally:
                self.trim_cache()

    def restic(self, *arguments: object, **options: Any) -> bytes:
        with self.restic_output(*arguments, **options) as output:
            return bytes(output.read())

    def create_files(self) -> None:
        """In a bucket, `restic init` needs rights to the bucket itself. So a new local repository is copied there."""
        if self.place.get("files/config") is not None:
            return
        if any(self.place.names("files/data/")):  # The verification brings the lost configuration back.
            return

        for name in list(self.place.names("files/keys/")):  # of an interrupted attempt, with another master key
            self.place.delete(name)

        if self.place.is_directory:
            self.restic("init")
            return

        with tempfile.TemporaryDirectory(dir=self.scratch) as made:
            self.restic("init", f"--repo={made}")
            for path in *Path(made).glob("keys/*"), Path(made, "config"):
                self.place.put(f"files/{path.relative_to(made)}", path.read_bytes())

    def snapshot(self, *arguments: object, on_path: Optional[Callable[[str], None]] = None, **options: Any) -> Settings:
        """Returns restic's summary, with "unread": the files that are missing and have not just vanished.

        on_path gets each file and directory that was saved.
        """
        summary: Settings = {}
        unread = []
        try:
            with self.restic_output("backup", *arguments, verbosity="--verbose=2", **options) as output:
                for message in (json.loads(line) for line in output if line.endswith(b"}\n") and line[:1] == b"{"):
                    if "snapshot_id" in message:
                        summary = message
                    elif on_path and message.get("item"):
                        on_path(message["item"])
        except ProgramFailure as failure:
            if failure.code != INCOMPLETE or not summary:
                raise
            unread = re.findall(r'(?m)^{(?!.*(?:"Err":2\b|no such file)).*"item":"(.*)"}', failure.messages)
        return summary | {"unread": unread}
