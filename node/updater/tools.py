"""Chooses the versions of a build's runtimes and package managers, and installs each among the builds."""
from __future__ import annotations

import io
import json
import os
import re
import shutil
import subprocess
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Iterator

from .base import Refusal, digest_of, remove, require
from .files import open_among_data, write_among_data
from .languages import LANGUAGES, SOURCES, TABLE, TOOLS, has_signs, installer_for, search, shipped_text
from .node import Node
from .recipes import Step
from .settings import Build
from .steps import run_step, run_step_in_space, system_name
from .versions import Range, parse_version

CHOICES = ".memories-tools.json"  # among the data, so that backups have it
CHOICES_MAX = 200
VERSION = r"\d{1,9}(?:\.\d{1,9})*"
LISTED_MAX = 24


@dataclass(frozen=True)
class Demand:
    where: str
    text: str
    preferred: str = ""


def demands_of(name: str, tree: str) -> Iterator[Demand]:
    """What the project's files say. The first one counts."""
    tool = TOOLS[name]
    names = "|".join([name, *tool.other_names])
    rows = [[path, expression.replace("NAME", names)] for path, expression in TABLE["version_managers"]]
    for path, expression, *forms in rows + tool.named_in:
        if match := search(tree, path, expression):
            yield Demand(path, *(match.expand(form).strip() for form in forms or [r"\1"]))


def range_of(name: str, demand: Demand) -> Range:
    try:
        require(len(demand.text) < 200, f"build: the version of {name} in {demand.where} is too long")
        return Range({**TABLE["aliases"], **TOOLS[name].aliases}.get(demand.text.lower(), demand.text))
    except ValueError:
        raise Refusal(422, f"build: {demand.text!r} in {demand.where} is not a version of {name} that can be "
                      f"installed; correct it, or name one in workload.build.tools.{name}")


def is_refuted(name: str, demand: Demand, version: str) -> bool:
    with suppress(Refusal):
        return version not in range_of(name, demand)
    return False


def warn_of_distribution(node: Node, build: Build, tree: str, name: str) -> None:
    probe, words = TOOLS[name].probe, re.findall(r"[\w.-]+", " ".join(build.command or []))
    if not probe or not (name == build.language or probe[0] in words) or not shutil.which(probe[0]):
        return
    found = re.search(VERSION, subprocess.run(probe, capture_output=True, text=True, errors="replace").stdout)
    demand = next(demands_of(name, tree), None)
    if found and demand and is_refuted(name, demand, found[0]):
        node.warn(f"{demand.where} asks for {name} {demand.text}, but the build uses the node's {found[0]}; to follow "
                  f"the project, add to workload.build: tools: {{{name}: project}}")


def read_choices(node: Node) -> dict[str, str]:
    """Services can write to the file, so it can only choose among the versions that fit."""
    with suppress(OSError, ValueError, TypeError, RecursionError), open_among_data(node.layout, CHOICES) as file:
        return {key: value for key, value in dict(json.loads(file.read(1 << 16))).items()
                if re.fullmatch(VERSION + "|sha256:[0-9a-f]{64}", value)}
    return {}


def save_choices(node: Node) -> None:
    if node.state.tools and read_choices(node) != node.state.tools:
        write_among_data(node, CHOICES, io.BytesIO(json.dumps(node.state.tools).encode()))


class Toolbox:
    """The tools of one build. recorded: the choices that the sender knows of, as from a former node."""

    def __init__(self, node: Node, build: Build, tree: str, recorded: dict[str, str]) -> None:
        self.node, self.build, self.tree = node, build, tree
        self.choices = {**read_choices(node), **recorded, **node.state.tools}
        self.steps: dict[str, Step] = {}  # that which installs each tool
        names = self.needed()
        for name in sorted(names, key=lambda each: TOOLS[each].source == "npm"):
            version = self.choose(name)
            self.steps[name] = replace(self.step(name, "install", version),
                                       key=digest_of([name, version, system_name()])[:32])
        for name in [name for name in TOOLS if name not in names]:
            warn_of_distribution(node, build, tree, name)

    def needed(self) -> list[str]:
        language, names = self.build.language, set(self.build.tools or {})
        if language and self.build.follows_project:
            installer = installer_for(language, self.tree)
            names.update(name for name, signs in LANGUAGES[language].tools.items() if has_signs(self.tree, signs))
            names.update(installer.tools if installer else [])
        names.update(["node"] * any(TOOLS[name].source == "npm" for name in names))
        return [name for name in TOOLS if name in names]

    @property
    def keys(self) -> dict[str, str]:
        return {name: step.key for name, step in self.steps.items()}

    def step(self, name: str, verb: str, version: str = "") -> Step:
        tool, channel = TOOLS[name], (self.build.mirrors or {}).get("conda_forge", "conda-forge")
        line = SOURCES[tool.source][verb] + ("\n" + tool.afterwards if version else "")
        return Step(["sh", "-c", line, channel.replace("%", "%%"), version, *tool.packages], [],
                    what=f"the installation of {name} {version}" if version else f"the search for versions of {name}")

    def prepared(self, name: str, step: Step) -> Step:
        """With the program that the tool's source needs."""
        if TOOLS[name].source == "npm":
            self.install("node")
            return replace(step, tools={"node": self.steps["node"].key})
        mirror, own = (self.build.mirrors or {}).get("micromamba"), shutil.which("micromamba")
        if own and not mirror and (os.getuid() or not own.startswith(("/root/", "/home/"))):
            return step
        source = TABLE["micromamba"]
        require(file := source["files"].get(os.uname().machine), "build: micromamba has no program for this CPU")
        url = f"{mirror or source['url']}/{file['name']}".replace("%", "%%")
        fetch = Step(["python3", "-I", "-c", source["fetch"], url, file["sha256"]], [], key=file["sha256"][:32],
                     what="the download of micromamba (workload.build.mirrors.micromamba can name another place)")
        if fetch.key not in self.node.state.built:
            run_step_in_space(self.node, self.build, fetch, [])
            self.node.note_built(fetch.key)
        return replace(step, tools={"micromamba": fetch.key})

    def offered(self, name: str) -> list[str]:
        step = self.prepared(name, replace(self.step(name, "list"), key="versions"))
        run_step(self.node, self.build, step, [])
        directory = self.node.layout.builds + step.key
        found = re.findall(rf'(?m)^\s*(?:"version": )?"({VERSION})",?$', shipped_text(directory, "list"))
        remove(directory)
        return sorted(set(found), key=parse_version)

    def choose(self, name: str) -> str:
        own = str((self.build.tools or {}).get(name, "project"))
        demands = list(demands_of(name, self.tree)) if own == "project" else [Demand("workload.build.tools", own)]
        demand = demands[0] if demands else Demand("", "*")
        allowed, key = range_of(name, demand), f"{name} {demand.text}"
        if key not in self.choices or self.choices[key] not in allowed:
            offered = self.offered(name)
            fitting = [version for version in offered if version in allowed]
            if not fitting:
                number = re.findall(r"\d+", demand.text + " 0")[0]
                near = [version for version in offered if version.split(".")[0] == number] or offered
                raise Refusal(422, f"build: {demand.where or 'the project'} asks for {name} {demand.text}, which "
                              f"{TOOLS[name].source} does not have for this node; it has "
                              f"{', '.join(near[-LISTED_MAX:]) or 'none'}. Name one there, or in "
                              f"workload.build.tools.{name}; or use build: dockerfile")
            preferred = Range("*" if demand.text == "latest" else demand.preferred or TOOLS[name].default)
            self.choices[key] = max(fitting, key=lambda version: (version in preferred, parse_version(version)))
        version = self.choices[key] = self.choices.pop(key)
        for other in [other for other in demands[1:] if is_refuted(name, other, version)]:
            self.node.warn(f"the build uses {name} {version}, as {demand.where} says, but {other.where} asks for "
                           + other.text)
        return version

    def install(self, *names: str) -> None:
        for name in names:
            if self.steps[name].key not in self.node.state.built:
                run_step_in_space(self.node, self.build, self.prepared(name, self.steps[name]), [])
                self.node.note_built(self.steps[name].key)

    def record(self) -> None:
        with self.node.changing() as state:
            state.tools = dict(list(self.choices.items())[-CHOICES_MAX:]) if self.steps else state.tools
