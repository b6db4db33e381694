"""A directory with unpacked Debian packages: the result of scripts/cross-root.sh, or this machine's root."""
import subprocess
from pathlib import Path
from typing import NamedTuple

FIELDS = "${Package}\t${Version}\t${source:Package}\t${source:Version}\t${Built-Using}"


class Package(NamedTuple):
    name: str
    version: str
    source: str
    source_version: str
    built_using: str


def output_of(*command: object) -> str:
    return subprocess.run(list(map(str, command)), check=True, stdout=subprocess.PIPE, text=True).stdout


class Sysroot:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.owners: dict[str, str] = {}

        for listing in sorted((root / "var/lib/dpkg/info").glob("*.list")):
            name = listing.stem.partition(":")[0]
            for line in listing.read_text(errors="replace").splitlines():
                self.owners[line.removeprefix("/usr")] = name  # /lib and /usr/lib are one directory

    def owner_of(self, file: Path) -> str:
        return self.owners[f"/{file.relative_to(self.root)}".removeprefix("/usr")]

    def package(self, name: str) -> Package:
        line = output_of("dpkg-query", f"--root={self.root}", "--show", f"--showformat={FIELDS}\n", name)
        return Package(*line.splitlines()[0].split("\t"))

    def copyright_of(self, name: str) -> Path:
        return self.root / "usr/share/doc" / name / "copyright"
