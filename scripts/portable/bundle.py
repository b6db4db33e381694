"""bundle.py PREFIX SYSROOT - copies the libraries and programs that an installation needs into lib/memories/bundled

It prints the packages that these come from. The sysroot may be for another architecture, so nothing in it is run.
docs/internals/portable.md explains the choices.
"""
import compileall
import os
import py_compile
import shutil
import sys
from pathlib import Path
from typing import Iterator

from sysroot import Sysroot, output_of

BUNDLE = "lib/memories/bundled"  # also in common/product/installation.c
TRIPLETS = {0x3e: "x86_64-linux-gnu", 0xb7: "aarch64-linux-gnu"}  # by e_machine

COMPILER_LIBRARIES = {"libgcc_s.so.1", "libstdc++.so.6"}  # A newer GCC may have replaced Debian's files.
CURL, IDN = "libcurl.so.4", "libidn2.so.0"  # loaded with dlopen
PROGRAMS = ["etcdctl", "openssl", "pgbackrest", "python3", "restic"]

PYTHON = "python3.11"
PYTHON_PACKAGES = {f"lib{PYTHON}-minimal", f"lib{PYTHON}-stdlib"}
UNUSED_MODULES = ("_crypt", "_ctypes_test", "_curses", "_dbm", "_test", "_xx", "asyncio", "curses", "nis",
                  "ossaudiodev", "pydoc", "readline", "sitecustomize", "test", "turtle", "unittest", "xx")


def dynamic_files(directory: Path) -> Iterator[Path]:
    for path in sorted(directory.rglob("*")):
        if path.is_file() and not path.is_symlink() and machine_of(path) and needed_by(path):
            yield path


def machine_of(file: Path) -> int:
    """0 for a file that is not in the ELF format."""
    with file.open("rb") as stream:
        header = stream.read(20)
    return int.from_bytes(header[18:], "little") if header.startswith(b"\x7fELF") else 0


def needed_by(file: Path) -> list[str]:
    lines = output_of("readelf", "--dynamic", file).splitlines()
    return [line.partition("[")[2].rstrip("]") for line in lines if "(NEEDED)" in line]


def private_name(soname: str) -> str:
    return soname.replace(".so", "-memories.so", 1)


class Bundle:
    def __init__(self, prefix: Path, sysroot: Sysroot, triplet: str) -> None:
        self.prefix = prefix
        self.sysroot = sysroot
        self.triplet = triplet
        self.root = prefix / BUNDLE
        self.libraries = self.root / "lib"
        self.packages: set[str] = set()

    def library(self, soname: str) -> Path:
        return (self.sysroot.root / "usr/lib" / self.triplet / soname).resolve(strict=True)

    def copy(self, source: Path, target: Path) -> None:
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)
        self.packages.add(self.sysroot.owner_of(source))

    def add_programs(self) -> None:
        for name in PROGRAMS:
            file = PYTHON if name == "python3" else name
            self.copy(self.sysroot.root / "usr/bin" / file, self.root / "bin" / name)

    def add_python_modules(self) -> None:
        modules = self.sysroot.root / "usr/lib" / PYTHON
        for file in modules.rglob("*"):
            relative = file.relative_to(modules)
            is_standard = self.sysroot.owners.get(f"/lib/{PYTHON}/{relative}") in PYTHON_PACKAGES
            is_unused = any(part.startswith(UNUSED_MODULES) for part in relative.parts)
            if is_standard and not is_unused and file.suffix in (".py", ".so"):
                self.copy(file, self.libraries / PYTHON / relative)

        # The installation may be read-only, and unpacking may change the files' times.
        compileall.compile_dir(self.libraries / PYTHON, quiet=1, stripdir=str(self.libraries),
                               invalidation_mode=py_compile.PycInvalidationMode.UNCHECKED_HASH)

    def add_ca_certificates(self) -> None:
        """Only Mozilla's: this machine's own list may have private certificate authorities."""
        files = sorted(Path("/usr/share/ca-certificates/mozilla").glob("*.crt"))
        (self.root / "ca-certificates.crt").write_text("".join(file.read_text().rstrip() + "\n" for file in files))

    def closure(self, sonames: list[str]) -> set[str]:
        """These libraries and all that they need, without our own library and those that every system has."""
        found: set[str] = set()
        pending = list(sonames)
        while pending:
            soname = pending.pop()
            if soname in found or soname in COMPILER_LIBRARIES or soname.startswith("libmemories-core."):
                continue

            file = self.library(soname)
            if self.sysroot.owner_of(file) != "libc6":
                found.add(soname)
                pending += needed_by(file)
        return found

    def add_libraries(self, core: Path) -> dict[str, str]:
        """Returns the new names of the libraries that were renamed."""
        linked = [soname for file in dynamic_files(self.prefix) for soname in needed_by(file)]
        needed = self.closure(linked + [CURL, IDN])
        renamed = {soname: private_name(soname) for soname in needed - self.closure(needed_by(core))}

        for soname in needed:
            target = self.libraries / renamed.get(soname, soname)
            self.copy(self.library(soname), target)
            if soname in renamed:
                output_of("patchelf", "--set-soname", target.name, target)

        (self.libraries / IDN).symlink_to(renamed[IDN])  # The kit, which loads it, knows nothing of a bundle.
        return renamed

    def relink(self, file: Path, renamed: dict[str, str]) -> None:
        needed = needed_by(file)
        for soname in needed:
            if soname in renamed:
                output_of("patchelf", "--replace-needed", soname, renamed[soname], file)

        directories = [self.libraries]
        if any(soname.startswith("libmemories-core.") for soname in needed):
            directories.append(self.prefix / "lib")
        search_path = ":".join(str(Path("$ORIGIN", os.path.relpath(one, file.parent))) for one in directories)
        output_of("patchelf", "--set-rpath", search_path, file)


def main(prefix: Path, root: Path) -> None:
    core = (prefix / "lib/libmemories-core.so").resolve(strict=True)
    bundle = Bundle(prefix, Sysroot(root), TRIPLETS[machine_of(core)])

    bundle.add_programs()
    bundle.add_python_modules()
    bundle.add_ca_certificates()
    renamed = bundle.add_libraries(core)
    for file in list(dynamic_files(prefix)):
        bundle.relink(file, renamed)

    print(*sorted(bundle.packages), sep="\n")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]).resolve())
