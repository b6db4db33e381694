#!/usr/bin/python3
"""Updates the Python package from common/product/options.def and the flags in the public headers.

It writes _options.py, and adds each new option that sets a flag to the methods of its commands, as a typed keyword.
The results are committed, so that pip and type checkers see ordinary sources. Existing parameters never change.
"""

import argparse
import ast
import json
import re
import sys
import textwrap
from pathlib import Path
from typing import Iterator, NamedTuple, Optional

ROOT = Path(__file__).resolve().parents[2]
PACKAGE = ROOT / "sdk/python/memories/deployments"
COLUMNS = 120
STRING = r'"(?:[^"\\]|\\.)*"'

# The function of _flags.py for each kind of flag.
FLAG_FUNCTIONS = {"COMMON_FLAG": "common_flags", "OWN_FLAG": "own_flags"}


class Option(NamedTuple):
    name: str
    letter: Optional[str]
    argument: Optional[str]
    help: str
    commands: list[str]
    scope: Optional[str]  # such as SCOPE_COMMON, for an option without `commands`
    keyword: Optional[str]  # None: Python has none
    flag_function: Optional[str]
    flag: Optional[str]

    def has_default_keyword(self) -> bool:
        return self.keyword == self.name.replace("-", "_")


# ---- Reading the table ----

def parse_option(row: str) -> Option:
    row = re.sub(r'"\n +"', "", row)  # joins adjacent string literals
    head = re.match(rf"\w+,\s+({STRING}),\s+(?:0|'(.)'),\s+(?:({STRING})|NULL),\s+\w+,\s+({STRING}),", row)
    if not head:
        sys.exit(f"options.def: the row {row.partition(',')[0]} does not have the form given at the top of the file")

    name, letter, help_text = json.loads(head[1]), head[2], json.loads(head[4])
    argument = json.loads(head[3]) if head[3] else None
    scope = re.search(r"\.scope = (\w+)", row)
    traits = {key: json.loads(value) for key, value in re.findall(rf"\.(\w+) = ({STRING})", row)}
    keyword = traits.get("keyword", name.replace("-", "_")) or None
    option = Option(name, letter, argument, help_text, traits.get("commands", "").split(), scope[1] if scope else None,
                    keyword, None, None)

    # A keyword with another name has another meaning too, like `wait` for --no-wait. Its method sets the flag.
    flag = re.search(r"(\w+_FLAG)\(MEMORIES_(\w+)\)", row)
    if flag and option.has_default_keyword():
        return option._replace(flag_function=FLAG_FUNCTIONS[flag[1]], flag=flag[2])
    return option


def read_options() -> list[Option]:
    table = (ROOT / "common/product/options.def").read_text(encoding="utf-8")
    return [parse_option(row) for row in table.split("\nDECLARE_OPTION(")[1:]]


def select_flags(options: list[Option], function: str, command: str) -> list[Option]:
    return [option for option in options if option.flag_function == function and command in option.commands]


# ---- _options.py ----

def constant_lines() -> Iterator[str]:
    for header in sorted(ROOT.glob("include/memories/*.h")):
        if header.name not in ("plugin.h", "version.h"):
            text = header.read_text(encoding="utf-8")
            for name, value in re.findall(r"#define MEMORIES_(?!EVENT_)(\w+) (\d+)u", text):
                yield f"{name} = {value}"


def flag_lines(options: list[Option], function: str) -> Iterator[str]:
    yield f"{function.upper()} = {{"
    for command in sorted({command for option in options for command in option.commands}):
        if selected := select_flags(options, function, command):
            yield f'    "{command}": {{'
            yield from (f'        "{option.keyword}": {option.flag},' for option in selected)
            yield "    },"
    yield "}"


def keyword_keys(options: list[Option], option: Option) -> list[str]:
    """A name with several meanings needs its command, unless this is the first meaning and several commands have it."""
    namesakes = [other for other in options if other.name == option.name]
    if len(namesakes) == 1 or (option is namesakes[0] and len(option.commands) > 1):
        return [option.name]
    return [f"{command} --{option.name}" for command in option.commands]


def keyword_lines(options: list[Option]) -> Iterator[str]:
    yield "# The keyword for an option, where that is not its name with underscores; None: there is none."
    yield "KEYWORDS: Dict[str, Optional[str]] = {"
    for option in options:
        if not option.has_default_keyword():
            value = json.dumps(option.keyword) if option.keyword else "None"
            yield from (f'    "{key}": {value},' for key in keyword_keys(options, option))
    yield "}"


def render_module(options: list[Option]) -> str:
    sections = [
        ['"""The flags of the library and the options of the command. Written by generate_options.py: do not edit."""'],
        ["from typing import Dict, Optional"],
        constant_lines(),
        *(flag_lines(options, function) for function in FLAG_FUNCTIONS.values()),
        keyword_lines(options),
    ]
    return "\n\n".join("\n".join(lines) for lines in sections) + "\n"


# ---- The methods ----

class Source:
    """A module whose methods can be given further keywords."""

    def __init__(self, path: Path) -> None:
        self.path = path
        self.lines = path.read_bytes().splitlines(keepends=True)  # ast counts columns in bytes
        self.tree = ast.parse(b"".join(self.lines))
        self.insertions: list[tuple[int, int, str]] = []

    def calls(self) -> Iterator[tuple[ast.FunctionDef, ast.Call]]:
        members = [member for node in self.tree.body if isinstance(node, ast.ClassDef) for member in node.body]
        for method in members:
            if isinstance(method, ast.FunctionDef):
                yield from ((method, node) for node in ast.walk(method) if isinstance(node, ast.Call))

    def insert_after(self, node: ast.AST, text: str, offset: int = 0) -> None:
        assert node.end_lineno and node.end_col_offset
        self.insertions.append((node.end_lineno - 1, node.end_col_offset + offset, text))

    def append_item(self, items: list[ast.AST], text: str) -> None:
        """Continues a list of arguments or parameters on a new line."""
        first = min(items, key=lambda item: (item.lineno, item.col_offset))
        last = max(items, key=lambda item: (item.end_lineno, item.end_col_offset))
        self.insert_after(last, f",\n{' ' * first.col_offset}{text}")

    def pass_option(self, method: ast.FunctionDef, call: ast.Call, option: Option, form: str = "{}") -> None:
        if option.keyword not in [node.arg for node in ast.walk(call) if isinstance(node, ast.keyword)]:
            self.append_item([*call.args, *call.keywords], form.format(f"{option.keyword}={option.keyword}"))
        if option.keyword in [parameter.arg for parameter in method.args.kwonlyargs]:
            return

        self.append_item(list(ast.iter_child_nodes(method.args)), f"{option.keyword}: bool = False")
        docstring = method.body[0]
        indent = " " * docstring.col_offset
        text = textwrap.fill(f"{option.keyword}: {option.help}.", COLUMNS - len(indent + '"""'))
        self.insert_after(docstring, "\n" + textwrap.indent(text, indent), offset=-len('"""'))

    def render(self) -> str:
        lines = list(self.lines)
        for line, column, text in sorted(self.insertions, reverse=True):
            lines[line] = lines[line][:column] + text.encode() + lines[line][column:]
        return b"".join(lines).decode()


def render_methods(options: list[Option]) -> dict[Path, str]:
    manager = Source(PACKAGE / "manager.py")
    forwarded: dict[str, list[Option]] = {}
    for method, call in manager.calls():
        function = ast.unparse(call.func)
        if function in FLAG_FUNCTIONS.values():
            for option in select_flags(options, function, ast.literal_eval(call.args[0])):
                manager.pass_option(method, call, option)
                forwarded.setdefault(f"self.manager.{method.name}", []).append(option)

    # Most methods of Deployment are derived from the manager's. A few are written out.
    deployment = Source(PACKAGE / "deployment.py")
    for method, call in deployment.calls():
        if not method.name.startswith("_"):
            for option in forwarded.get(ast.unparse(call.func), []):
                deployment.pass_option(method, call, option, "**if_set({})")

    return {source.path: source.render() for source in (manager, deployment)}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--check", action="store_true", help="write nothing, and fail if a file is out of date")
    only_checks = parser.parse_args().check

    options = read_options()
    wanted = {PACKAGE / "_options.py": render_module(options), **render_methods(options)}
    for path, text in wanted.items():
        if path.exists() and path.read_text(encoding="utf-8") == text:
            continue
        if only_checks:
            sys.exit(f"{path.relative_to(ROOT)} is out of date: run sdk/python/generate_options.py")
        path.write_text(text, encoding="utf-8")
        print(f"updated {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
