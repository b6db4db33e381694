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
from .versions import Range, admitting, nearest, parse_version

CHOICES = ".memories-tools.json"  # among the data, so that backups have it
CHOICES_MAX = 200
VERSION = r"\d{1,9}(?:\.\d{1,9})*"
DIGEST = "sha256:[0-9a-f]{64}"  # the choice for a ready image
QUOTED_MAX = 200
OWN_KEY = "workload.build.tools"


@dataclass(frozen=True)
class Demand:
    where: str
    text: str
    preferred: str = ""
    match: re.Match[str] | None = None  # its groups are the version as written; None if the file only implies it


def demands_in(tree: str, rows: list[list[str]]) -> Iterator[Demand]:
    for path, expression, *forms in rows:
        if match := search(tree, path, expression):
            text, preferred, *_ = *(match.expand(form).strip() for form in forms or [r"\1"]), ""
            yield Demand(path, text, preferred, match if not forms or r"\1" in forms[0] else None)


def demands_of(name: str, tree: str) -> Iterator[Demand]:
    """What the project's files say. The first one counts."""
    tool = TOOLS[name]
    names = "|".join([name, *tool.other_names])
    rows = [[path, expression.replace("NAME", names)] for path, expression in TABLE["version_managers"]]
    return demands_in(tree, rows + tool.named_in)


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


def best_version(name: str, demands: list[Demand], limits: list[Demand], fitting: list[str]) -> str:
    """Of those that fit the first demand, the one that agrees best with the other files."""
    def refusals(among: list[Demand], version: str) -> int:
        return sum(is_refuted(name, demand, version) for demand in among)

    ranks = {version: (refusals(limits, version), refusals(demands, version)) for version in fitting}
    least = min(ranks.values())
    agreeing = [version for version in fitting if ranks[version] == least]

    named = next((demand.preferred for demand in demands if demand.preferred), "")
    preferred = Range("*" if demands[0].text == "latest" else named or TOOLS[name].default)
    if re.fullmatch(VERSION, named) and not any(version in preferred for version in agreeing):
        return nearest(named, agreeing, TOOLS[name].series)
    return max(agreeing, key=lambda version: (version in preferred, parse_version(version)))


def edit_of(match: re.Match[str], version: str) -> tuple[str, str]:
    """The line that names a version, and the line for this version. Of JSON or a long line, only a part."""
    start, end = match.start(1), match.end(match.lastindex or 1)
    written = match.string[start:end]
    before = match.string[:start].rpartition("\n")[2]
    after = match.string[end:].partition("\n")[0]

    if member := re.search(r'"[^"]*"\s*:\s*"[^"]*$', before[-QUOTED_MAX:]):
        before, after = member[0], "".join(after.partition('"')[:2])
    if len(before + after) > QUOTED_MAX:
        before, after = before[-QUOTED_MAX // 4:], after[:QUOTED_MAX // 4]

    without_digest = re.sub(r"^\+sha[\w.]+", "", after)
    return (before + written + after).strip(), (before + admitting(written, version) + without_digest).strip()


def describe_edits(name: str, tree: str, path: str, lines: dict[str, str]) -> Iterator[str]:
    text = shipped_text(tree, path).replace("\r", "")
    for old, new in lines.items():
        text = text.replace(old, new)

    redundant = TOOLS[name].redundant and re.search(TOOLS[name].redundant, text, re.MULTILINE)
    for old, new in lines.items():
        if redundant and new == redundant.groups()[-1]:
            yield f"in {path}, remove `{old}`"
        else:
            yield f"in {path}, replace `{old}` with `{new}`"


def advice(name: str, tree: str, demands: list[Demand], version: str) -> str:
    """All that has to change so that the project asks for this version, and its tools accept it."""
    tool = TOOLS[name]
    refuted = [demand for demand in [*demands, *demands_in(tree, tool.repeated_in)]
               if is_refuted(name, demand, version)]

    edits: dict[str, dict[str, str]] = {}  # for each file, the new line for each old one
    for demand in refuted:
        if demand.match:
            old, new = edit_of(demand.match, version)
            edits.setdefault(demand.where, {})[old] = new

    actions = [action for path, lines in edits.items() for action in describe_edits(name, tree, path, lines)]
    if not all(demand.match for demand in refuted):
        actions.append(f'in {OWN_KEY}, write `{name}: "{version}"`')

    actions += [f"then run `{command}`" for path, lock, command in tool.locked_in
                if path in edits and os.path.isfile(f"{tree}/{lock}")]
    return "; ".join(actions)


def unavailable(name: str, tree: str, demand: Demand, demands: list[Demand], offered: list[str]) -> Refusal:
    tool = TOOLS[name]
    problem = (f"build: {demand.where or 'the project'} requires {name} {demand.text}, which {tool.source} does not "
               "have for this node")
    if not offered:
        return Refusal(422, f"{problem}, nor any other version; use build: dockerfile")

    wanted = re.findall(VERSION, tool.aliases.get(demand.text.lower(), demand.text) + " 0")[0]
    version = nearest(wanted, offered, tool.series)
    return Refusal(422, f"{problem}. Choose {name} {version}: {advice(name, tree, demands, version)}. "
                   "Or use build: dockerfile")


def warn_of_distribution(node: Node, build: Build, tree: str, name: str) -> None:
    probe, words = TOOLS[name].probe, re.findall(r"[\w.-]+", " ".join(build.command or []))
    if not probe or not (name == build.language or probe[0] in words) or not shutil.which(probe[0]):
        return
    found = re.search(VERSION, subprocess.run(probe, capture_output=True, text=True, errors="replace").stdout)
    demand = next(demands_of(name, tree), None)
    if found and demand and is_refuted(name, demand, found[0]):
        node.warn(f"{demand.where} requires {name} {demand.text}, but the build uses the node's {found[0]}; to use "
                  f"the project's version, add to workload.build: tools: {{{name}: project}}")


def read_choices(node: Node) -> dict[str, str]:
    """Services can write to the file, so it can only choose among the versions that fit."""
    with suppress(OSError, ValueError, TypeError, RecursionError), open_among_data(node.layout, CHOICES) as file:
        return {key: value for key, value in dict(json.loads(file.read(1 << 16))).items()
                if re.fullmatch(f"{VERSION}|{DIGEST}", value)}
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
                     what="the download of micromamba (workload.build.mirrors.micromamba can set another source)")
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
        if own == "project":
            demands = list(demands_of(name, self.tree)) or [Demand("", "*")]
            limits = list(demands_in(self.tree, TOOLS[name].limits))
        else:
            demands, limits = [Demand(OWN_KEY, own)], []

        demand = demands[0]
        allowed, key = range_of(name, demand), f"{name} {demand.text}"
        former = self.choices.get(key)
        if not former or former not in allowed or any(is_refuted(name, limit, former) for limit in limits):
            self.choices[key] = self.choose_anew(name, demands, limits)
        version = self.choices[key] = self.choices.pop(key)

        others = {(other.where, other.text): other for other in demands[1:] + limits}
        for other in others.values():
            if is_refuted(name, other, version):
                self.warn_of_conflict(name, version, demand, other)
        return version

    def choose_anew(self, name: str, demands: list[Demand], limits: list[Demand]) -> str:
        offered = self.offered(name)
        for demand in demands[0], *limits:
            if all(is_refuted(name, demand, version) for version in offered):
                raise unavailable(name, self.tree, demand, demands + limits + self.overridden(name, demand), offered)

        allowed = range_of(name, demands[0])
        return best_version(name, demands, limits, [version for version in offered if version in allowed])

    def overridden(self, name: str, demand: Demand) -> list[Demand]:
        """What the tool enforces even if workload.build.tools names the version."""
        return list(demands_in(self.tree, TOOLS[name].limits)) if demand.where == OWN_KEY else []

    def warn_of_conflict(self, name: str, version: str, demand: Demand, other: Demand) -> None:
        warning = (f"the build uses {name} {version}, as {demand.where} specifies, but {other.where} requires "
                   f"{other.text}")
        if other.match and ">" not in other.text:  # A minimum is not to be lowered.
            warning += f"; to make them match, {advice(name, self.tree, [other], version)}"
        self.node.warn(warning)

    def install(self, *names: str) -> None:
        for name in names:
            if self.steps[name].key not in self.node.state.built:
                run_step_in_space(self.node, self.build, self.prepared(name, self.steps[name]), [])
                self.node.note_built(self.steps[name].key)

    def record(self) -> None:
        with self.node.changing() as state:
            state.tools = dict(list(self.choices.items())[-CHOICES_MAX:]) if self.steps else state.tools
