"""Reads languages.json, which has all that is known of languages and tools; HACKING.md describes its rows."""
from __future__ import annotations

import codecs
import fnmatch
import json
import os
import pkgutil
import re
from dataclasses import dataclass, field

from .base import parse

# An upgrade of the system may remove the modules of the Python that runs, so these are loaded now.
UTF_8, UTF_16 = codecs.lookup("utf-8-sig"), codecs.lookup("utf-16")
TOOL_LINKS = ".memories-tools"  # in a tree and in the directory of a step: a link to each tool, by its name
PROJECT_NAME = r"""^\[(?:project|tool\.poetry)\].*\n(?:(?!\[).*\n)*?name\s*=\s*["']([\w.-]+)"""

Signs = dict[str, str]  # a regular expression for each of some shipped files


@dataclass(frozen=True)
class Tool:
    packages: list[str]  # the first one has the version
    source: str = "conda-forge"
    default: str = "*"
    named_in: list[list[str]] = field(default_factory=list)  # [file, expression, range, preferred range]
    limits: list[list[str]] = field(default_factory=list)  # such rows for what the tool itself enforces
    repeated_in: list[list[str]] = field(default_factory=list)  # such rows for copies of a pinned version
    locked_in: list[list[str]] = field(default_factory=list)  # [file, its lock file, the command that writes that]
    redundant: str = ""  # an expression whose last group is a line that the tool refuses as needless
    series: int = 2  # how many numbers of a version its compatible releases share
    other_names: list[str] = field(default_factory=list)
    aliases: dict[str, str] = field(default_factory=dict)
    environment: dict[str, str] = field(default_factory=dict)
    build_environment: dict[str, str] = field(default_factory=dict)
    probe: list[str] = field(default_factory=list)
    afterwards: str = ""
    place: str = "bin"
    only_builds: bool = False


@dataclass(frozen=True)
class Installer:
    signs: Signs
    tools: list[str] = field(default_factory=list)
    command: str = ""
    former_command: str = ""  # stands for it in the key, so that existing builds stay
    inputs: list[str] | None = None
    outputs: list[str] | None = None
    run_script: str = "npm run"


@dataclass(frozen=True)
class Language:
    tools: dict[str, Signs]
    installers: list[Installer]
    places: list[str] = field(default_factory=list)
    caveats: list[list[str]] = field(default_factory=list)  # [file, expression, warning]


TABLE = json.loads(pkgutil.get_data(__package__, "languages.json") or b"")
SOURCES: dict[str, dict[str, str]] = TABLE["sources"]
TOOLS = {name: parse(Tool, row) for name, row in TABLE["tools"].items()}
LANGUAGES = {name: parse(Language, row, installers=[parse(Installer, each) for each in row["installers"]])
             for name, row in TABLE["languages"].items()}


def shipped_text(tree: str, path: str) -> str:
    """Empty if there is no such file. `pip freeze >FILE` writes UTF-16 in PowerShell."""
    if not os.path.isfile(f"{tree}/{path}"):
        return ""
    with open(f"{tree}/{path}", "rb") as file:
        content = file.read(1 << 23)
    return (UTF_16 if content[:2] in (b"\xff\xfe", b"\xfe\xff") else UTF_8).decode(content, "replace")[0]


def search(tree: str, path: str, expression: str) -> re.Match[str] | None:
    """path: may be a pattern for the files at the top."""
    paths = fnmatch.filter(sorted(os.listdir(tree)), path) if "*" in path else [path]
    texts = (shipped_text(tree, each).replace("\r", "") for each in paths if os.path.isfile(f"{tree}/{each}"))
    return next(filter(None, (re.search(expression, text, re.MULTILINE) for text in texts)), None)


def with_module(tree: str, path: str) -> str:
    """Replaces %m by the module that is named after the project in pyproject.toml."""
    if "%m" not in path:
        return path

    name = search(tree, "pyproject.toml", PROJECT_NAME)
    return path.replace("%m", re.sub(r"[-_.]+", "_", name[1]).lower() if name else "")


def has_signs(tree: str, signs: Signs) -> bool:
    return all(search(tree, with_module(tree, path), expression) for path, expression in signs.items())


def installer_for(language: str, tree: str) -> Installer | None:
    return next((each for each in LANGUAGES[language].installers if has_signs(tree, each.signs)), None)


def tools_in(top: str) -> dict[str, str]:
    """The directory of each tool that is linked there, in the order of PATH."""
    return {name: os.path.realpath(link) for name in TOOLS if os.path.isdir(link := f"{top}/{TOOL_LINKS}/{name}")}
