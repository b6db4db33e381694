"""Writes the source tarball of one plugin. tarball.mk runs this in the build directory.

The tarball has the given C files, everything that they include or embed, and a build system made from template/.
Files keep their paths, whether they come from the source tree or were generated in the build directory.
"""

import argparse
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from typing import Iterable, NamedTuple

# The only header that comes from the installed SDK. The kit's headers are bundled with the kit's sources.
SDK_HEADER = "memories/plugin.h"

PRIVATE_INCLUDE = re.compile(r'^#\s*include "(?!memories/)(.+?)"', re.MULTILINE)
PUBLIC_INCLUDE = re.compile(r'^#\s*include [<"](memories/.+?)[>"]', re.MULTILINE)
EMBEDDED_PATH = re.compile(r'^EMBED_FILE(?:_IN)?\([^)]*"([^"]+)"\);', re.MULTILINE)


class PackError(Exception):
    """A failure whose message is meant for the user."""


class Package(NamedTuple):
    """A system library, as configure.ac declares it."""

    variable: str
    modules: str
    debian_name: str


class Bundle:
    """A directory that collects sources together with the files that they need."""

    def __init__(self, srcdir: Path, top: Path) -> None:
        self.srcdir = srcdir
        self.top = top
        self.sources: set[Path] = set()
        self.embeddings: set[tuple[Path, Path]] = set()  # (C file, embedded file)

    def write(self, name: Path, content: bytes) -> None:
        (self.top / name).parent.mkdir(parents=True, exist_ok=True)
        (self.top / name).write_bytes(content)

    def add_source(self, name: Path) -> None:
        if name in self.sources:
            return
        self.sources.add(name)

        origin = name if name.exists() else self.srcdir / name
        text = origin.read_text(encoding="utf-8")
        for path in EMBEDDED_PATH.findall(text):
            embedded = self._add_embedded(Path(path))
            self.embeddings.add((name, embedded))
            text = text.replace(f'"{path}"', f'"{embedded}"')
        self.write(name, text.encode())

        for header in PRIVATE_INCLUDE.findall(text):
            is_sibling = (origin.parent / header).exists()
            self.add_source(name.parent / header if is_sibling else Path(header))
        for header in PUBLIC_INCLUDE.findall(text):
            if header != SDK_HEADER:
                self.add_source(Path("include", header))

    def _add_embedded(self, path: Path) -> Path:
        """Copies the file that make found at `path`, and returns its name in the bundle."""
        name = path.relative_to(self.srcdir) if path.is_relative_to(self.srcdir) else path
        if name.is_absolute() or ".." in name.parts:
            raise PackError(f"the embedded file {path} is outside {self.srcdir}: run make clean, and try again")

        self.write(name, path.read_bytes())
        return name


def find_package(srcdir: Path, variable: str) -> Package:
    pattern = rf"NEED_PACKAGE\(\[{re.escape(variable)}\], \[(.+?)\], \[(.+?)\]"
    match = re.search(pattern, (srcdir / "configure.ac").read_text(encoding="utf-8"))
    if not match:
        raise PackError(f"unknown library {variable}: declare it with NEED_PACKAGE, and name it in tarball.mk")
    return Package(variable, match[1], match[2])


def make_list(names: Iterable[Path]) -> str:
    return " ".join(f"\\\n\t{name}" for name in sorted(names))


def template_values(options: argparse.Namespace, bundle: Bundle) -> dict[str, str]:
    kind, name = options.module.split("-")
    packages = [find_package(options.srcdir, variable) for variable in options.package]
    rules = [f"{source.with_suffix('.o')}: {embedded}" for source, embedded in sorted(bundle.embeddings)]

    return {
        "MODULE": options.module,
        "KIND": kind,
        "NAME": name,
        "AUTOMAKE_NAME": f"{kind}_{name}",
        "VERSION": options.version,
        "ABI_MINOR": options.abi_minor,
        "PACKAGE_CHECKS": "\n".join("NEED_PACKAGE([{}], [{}], [{}])".format(*package) for package in packages),
        "PACKAGE_CFLAGS": " ".join(f"$({package.variable}_CFLAGS)" for package in packages),
        "PACKAGE_LIBS": " ".join(f"$({package.variable}_LIBS)" for package in packages),
        "DEBIAN_PACKAGES": " ".join(package.debian_name for package in packages),
        "SOURCES": make_list(bundle.sources),
        "EMBEDDED_FILES": make_list({embedded for _, embedded in bundle.embeddings}),
        "EMBEDDING_RULES": "\n".join(rules),
    }


def add_build_system(bundle: Bundle, values: dict[str, str]) -> None:
    for template in Path(__file__).with_name("template").glob("*.in"):
        text = re.sub(r"@([A-Z_]+)@", lambda match: values[match[1]], template.read_text(encoding="utf-8"))
        bundle.write(Path(template.stem), text.encode())
    bundle.write(Path("LICENSE"), (bundle.srcdir / "LICENSE").read_bytes())
    bundle.write(Path("m4/compiler.m4"), (bundle.srcdir / "m4/compiler.m4").read_bytes())
    bundle.write(Path("m4/memories.m4"), (bundle.srcdir / "sdk/m4/memories.m4").read_bytes())

    subprocess.run(["autoreconf", "--install"], cwd=bundle.top, check=True, stderr=subprocess.PIPE, text=True)
    shutil.rmtree(bundle.top / "autom4te.cache", ignore_errors=True)


def write_archive(top: Path) -> Path:
    """All files get one timestamp, so that make does not run the autotools again after unpacking."""
    archive = top.with_name(f"{top.name}.tar.xz")
    timestamp = os.environ.get("SOURCE_DATE_EPOCH") or int(time.time())
    normalize = ["--sort=name", f"--mtime=@{timestamp}", "--owner=0", "--group=0", "--numeric-owner", "--mode=a=rX,u+w"]

    command = ["tar", *normalize, "-cJf", archive.name, top.name]
    subprocess.run(command, cwd=top.parent, check=True, stderr=subprocess.PIPE, text=True)
    return archive


def pack(options: argparse.Namespace) -> None:
    options.output.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=options.output) as work:
        bundle = Bundle(options.srcdir, Path(work, f"memories-{options.module}-{options.version}"))
        for source in options.sources:
            bundle.add_source(source)
        add_build_system(bundle, template_values(options, bundle))

        archive = write_archive(bundle.top)
        archive.replace(options.output / archive.name)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--module", required=True, help="KIND-NAME, such as provider-aws")
    parser.add_argument("--version", required=True)
    parser.add_argument("--abi-minor", required=True, help="of the oldest SDK that the sources compile against")
    parser.add_argument("--srcdir", required=True, type=Path)
    parser.add_argument("--output", required=True, type=Path, help="the directory for the tarball")
    parser.add_argument("--package", action="append", default=[], help="a system library, such as JSON_C")
    parser.add_argument("sources", nargs="+", type=Path)
    options = parser.parse_args()

    try:
        pack(options)
    except subprocess.CalledProcessError as error:
        sys.exit(f"cannot pack {options.module}: {error.cmd[0]} failed:\n{error.stderr}")
    except (OSError, PackError) as error:
        sys.exit(f"cannot pack {options.module}: {error}")


if __name__ == "__main__":
    main()
