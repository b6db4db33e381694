"""licenses.py DIRECTORY SYSROOT CACHE <PACKAGES - writes the licenses and versions of the bundled software there

PACKAGES is the output of bundle.py. CACHE is a directory for the licenses that have to be downloaded.
"""
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

from sysroot import Package, Sysroot, output_of

# Linked statically into the library, or into the programs for nodes.
STATIC = ["libc6-dev", "libgmp-dev", "libjson-c-dev", "libmicrohttpd-dev", "libsqlite3-dev", "libssl-dev",
          "libstemmer-dev", "libutf8proc-dev", "nettle-dev"]
# The build takes data from these packages of this machine.
EMBEDDED = ["ca-certificates", "libjs-leaflet", "libmagics++-data", "tzdata"]

INTRODUCTION = """\
This installation of memories contains the following software from Debian. The file PACKAGE.copyright in this
directory has each package's license, and refers to the texts in common-licenses. Debian's source package of the
listed name and version has the source code. Only the names and search paths of shared libraries were changed.

"""


def built_into(package: Package) -> list[tuple[str, str]]:
    """The names and versions of the source packages that a static program, such as one written in Go, contains."""
    return re.findall(r"([^ ,]+) \(= ([^)]+)\)", package.built_using)


def smallest_binaries(sources: set[str]) -> dict[str, str]:
    """Maps each source package that apt knows to the smallest of its binary packages."""
    candidates = []
    for paragraph in output_of("apt-cache", "dumpavail").split("\n\n"):
        fields = dict(re.findall(r"^(Package|Source|Size): (\S+)", paragraph, re.MULTILINE))
        source = fields.get("Source", fields.get("Package"))
        if source in sources:
            candidates.append((int(fields["Size"]), source, fields["Package"]))

    return {source: name for _, source, name in sorted(candidates, reverse=True)}


def fetch_copyrights(sources: set[str], cache: Path) -> None:
    """Debian keeps these licenses only in the packages of the contained libraries."""
    cache.mkdir(exist_ok=True)
    missing = {source for source in sources if not (cache / source).exists()}
    if not missing:
        return

    binaries = smallest_binaries(missing)
    with tempfile.TemporaryDirectory() as work:
        subprocess.run(["apt-get", "-qq", "-o", "APT::Sandbox::User=root", "download", *binaries.values()],
                       cwd=work, check=True)
        for source in missing:
            archive, = Path(work).glob(f"{binaries[source]}_*.deb")
            output_of("dpkg-deb", "--extract", archive, work)
            shutil.copyfile(Path(work, "usr/share/doc", binaries[source], "copyright"), cache / source)


def main(directory: Path, root: Path, cache: Path) -> None:
    sysroot, host = Sysroot(root), Sysroot(Path("/"))
    origins = dict.fromkeys(sys.stdin.read().split() + STATIC, sysroot) | dict.fromkeys(EMBEDDED, host)
    shutil.copytree(sysroot.root / "usr/share/common-licenses", directory / "common-licenses")

    rows = []
    contained: set[tuple[str, str]] = set()
    for name, origin in sorted(origins.items()):
        package = origin.package(name)
        shutil.copyfile(origin.copyright_of(name), directory / f"{name}.copyright")
        rows.append(f"{name} {package.version} (source: {package.source} {package.source_version})\n")
        contained.update(built_into(package))

    fetch_copyrights({source for source, _ in contained}, cache)
    for source, version in sorted(contained):
        shutil.copyfile(cache / source, directory / f"{source}.copyright")
        rows.append(f"{source} {version} (source package, linked into a program above)\n")

    (directory / "README").write_text(INTRODUCTION + "".join(rows))


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    main(*(Path(argument).resolve() for argument in sys.argv[1:]))
