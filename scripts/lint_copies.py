"""lint_copies.py - copies shell scripts so that ShellCheck need not follow the files that they source

usage: lint_copies.py DIRECTORY SCRIPT…

ShellCheck analyzes a sourced file again for each script, which would take most of its time. It needs only two facts
about such files: whether they run `set -e`, and which variables they share with the script. Each copy states these
before its first `.` command, on the same line, so that line numbers stay.
"""
import functools
import re
import sys
from pathlib import Path

NAME = r"[A-Za-z_]\w*"
# As in ShellCheck, an expansion at the start of a path stands for the current directory.
SOURCED = re.compile(r'^ *(?:\. "\$[^/\n]*/([\w./]+)"|# shellcheck source=(\w\S*))', re.MULTILINE)
VARIABLE_USE = re.compile(rf"\$\{{?{NAME}|\b{NAME}=|\$\(\(.*\)\)")


@functools.cache
def read(path: Path) -> str:
    return path.read_text(encoding="utf-8")


@functools.cache
def variables_of(path: Path) -> set[str]:
    code = re.sub(r"^ *#.*", "", read(path), flags=re.MULTILINE)
    uses = " ".join(VARIABLE_USE.findall(code))
    return set(re.findall(rf"\b{NAME}", uses))


def add_sourced(path: Path, found: set[Path]) -> None:
    for by_command, by_directive in SOURCED.findall(read(path)):
        library = Path(by_command or by_directive)
        if library not in found and library.is_file():
            found.add(library)
            add_sourced(library, found)


def facts_for(script: Path) -> str:
    libraries: set[Path] = set()
    add_sourced(script, libraries)

    words = set(re.findall(NAME, read(script)))
    shared = {name for library in libraries for name in variables_of(library) & words}
    facts = "export" + "".join(f" {name}=" for name in sorted(shared)) + "; "

    if any(re.search(r"^ *set -e", read(library), re.MULTILINE) for library in libraries):
        facts += "set -e; "
    return facts


def main() -> None:
    directory, *scripts = map(Path, sys.argv[1:])
    for script in scripts:
        copy = directory / script
        copy.parent.mkdir(parents=True, exist_ok=True)
        text = re.sub(r'^ *(?=\. ")', facts_for(script), read(script), count=1, flags=re.MULTILINE)
        copy.write_text(text, encoding="utf-8")


if __name__ == "__main__":
    main()
