#!/usr/bin/python3
"""Writes the lists of options in the man pages of `memories` from common/product/options.def.

It replaces the lines between two marker comments in memories.1 and in the page of each command. The results are
committed, so that a build does not need Python.
"""

import argparse
import re
import sys
from pathlib import Path
from typing import Iterator

import roff

ROOT = Path(__file__).resolve().parents[1]
sys.path.insert(0, str(ROOT / "sdk/python"))

from generate_options import Option, read_options  # noqa: E402

PAGES = ROOT / "docs/man"
BEGIN = '.\\" BEGIN OPTIONS: written by scripts/generate_man_options.py from options.def. Do not edit.\n'
END = '.\\" END OPTIONS\n'

# The subsections of memories.1, and the scopes of their options (see common/product/options.h).
PROGRAM_SECTIONS = {
    "Options of every command": ("SCOPE_COMMON", "SCOPE_BASIC"),
    "Options without a command": ("SCOPE_PROGRAM",),
    "Options for plugin authors": ("SCOPE_AUTHOR",),
}


def read_commands() -> dict[str, bool]:
    """Returns each command of cli/commands.c, and whether it is a separate program, which has fewer common options."""
    entries = (ROOT / "cli/commands.c").read_text(encoding="utf-8").split('.name = "')[1:]
    return {entry.partition('"')[0]: ".is_own_program = true" in entry for entry in entries}


def mark_up(text: str) -> str:
    """Sets options in bold and placeholders such as FILE in italics."""
    def mark_word(word: str) -> str:
        if word.startswith("--"):
            return roff.bold(word)
        is_placeholder = re.fullmatch(r"[A-Z]+", word) and word not in ("API", "C", "JSON", "RFC", "URL")
        return roff.italic(word) if is_placeholder else roff.escape(word)

    return "".join(map(mark_word, re.split(r"(--[a-z][a-z-]*|\b[A-Z]+\b)", text)))


def option_lines(option: Option) -> Iterator[str]:
    names = [f"-{option.letter}"] if option.letter else []
    tag = ", ".join(map(roff.bold, [*names, f"--{option.name}"]))

    yield ".TP"
    yield f"{tag} {mark_up(option.argument)}" if option.argument else tag
    yield roff.text_line(mark_up(f"{option.help[0].upper()}{option.help[1:]}."))


def command_lines(options: list[Option], command: str, is_own_program: bool) -> Iterator[str]:
    if own := [option for option in options if command in option.commands]:
        yield ".SH OPTIONS"
        for option in own:
            yield from option_lines(option)

    yield ".SH COMMON OPTIONS"
    yield ".BR memories (1)"
    if is_own_program:
        names = [roff.bold(f"--{option.name}") for option in options if option.scope == "SCOPE_BASIC"]
        yield f"describes {', '.join(names[:-1])} and {names[-1]}."
        yield "This command does not accept the other common options."
    else:
        yield mark_up("describes the options of every command, such as --json and --quiet, and the exit codes.")


def program_lines(options: list[Option]) -> Iterator[str]:
    for heading, scopes in PROGRAM_SECTIONS.items():
        yield f".SS {heading}"
        for option in options:
            if option.scope in scopes:
                yield from option_lines(option)


def render_page(path: Path, lines: Iterator[str]) -> str:
    if not path.exists():
        sys.exit(f"{path.relative_to(ROOT)} is missing: every command needs a man page")

    head, _, rest = path.read_text(encoding="utf-8").partition(BEGIN)
    _, end, tail = rest.partition(END)
    if not end:
        sys.exit(f"{path.relative_to(ROOT)} needs these two lines where its options belong:\n{BEGIN}{END}")
    return head + BEGIN + "".join(f"{line}\n" for line in lines) + END + tail


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a page is out of date")
    only_checks = parser.parse_args().check

    options = read_options()
    sections = {PAGES / "memories.1": program_lines(options)}
    for command, is_own_program in read_commands().items():
        sections[PAGES / f"memories-{command}.1"] = command_lines(options, command, is_own_program)

    for path, lines in sections.items():
        text = render_page(path, lines)
        if path.read_text(encoding="utf-8") == text:
            continue
        if only_checks:
            sys.exit(f"{path.relative_to(ROOT)} is out of date: run scripts/generate_man_options.py")
        path.write_text(text, encoding="utf-8")
        print(f"updated {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
