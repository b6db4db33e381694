"""The steps of a `build`: what they run, and which shipped files they read."""
from __future__ import annotations

import json
import os
import re
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from typing import Iterator

from .base import Refusal, require
from .languages import LANGUAGES, Installer, installer_for, search, shipped_text
from .manifest import Entry
from .settings import Build

EVERYTHING = "."
# These commands are part of the keys of builds: with another text, each node builds again.
PIP = "python3 -m venv .venv && .venv/bin/python -m pip install --disable-pip-version-check --no-input"
# Python has tomllib since 3.11; before, pip has it under another name.
LIST_DEPENDENCIES = ("try: import tomllib\nexcept ImportError: from pip._vendor import tomli as tomllib\n"
                     "project = tomllib.loads(open('pyproject.toml', encoding='utf-8').read())['project']\n"
                     "print(*project.get('dependencies', []), sep='\\n')")
# After its complaint about a lock file npm prints its usage, which would be all that an error has room for.
NPM = ('{ said=$(npm "$@" 2>&1 >&3); } 3>&1; code=$?; '
       'printf "%%s\\n" "$said" | sed "/Clean install a project/,\\$d"; exit $code')
# npm 6 ignores --include=dev, and omits devDependencies under NODE_ENV=production.
OLD_NPM = "case $(npm --version) in [1-6].*) export npm_config_production=false; esac; "
PIP_ARCHIVE = r"\.(whl|zip|tar|tgz|tbz|txz|tlz)\b"
NPM_LOCKS = "package-lock.json", "npm-shrinkwrap.json"
NPM_INSTALL_SCRIPTS = "preinstall", "install", "postinstall", "prepublish", "preprepare", "prepare", "postprepare"
# The project's own scripts need all its files, and so run in the next step.
LATE_SCRIPTS = "install", "postinstall", "prepare"
# sh -c WITHOUT_SCRIPTS sh COMMAND…
WITHOUT_SCRIPTS = f"""cp package.json .package.json && node -e '
const all = JSON.parse(require("fs").readFileSync(0, "utf8").trim());
for (const name of {json.dumps(LATE_SCRIPTS)}) delete all.scripts[name];
console.log(JSON.stringify(all))' <.package.json >package.json && "$@" && mv .package.json package.json"""


@dataclass
class Step:
    command: list[str]
    inputs: list[str]  # patterns of paths
    outputs: list[str] | None = None  # paths; None: all that it writes
    caveat: str = ""  # is told whether the step succeeds or fails
    installs: bool = False  # it fetches dependencies, and so gets `secrets`
    what: str = "the build"
    name: list[str] | None = None  # stands for the command in the key
    # build.py adds these:
    tools: dict[str, str] = field(default_factory=dict)  # their keys, by their names
    public: dict[str, str] = field(default_factory=dict)  # variables
    entries: list[Entry] = field(default_factory=list)  # what the inputs name
    key: str = ""


def is_among(path: str, patterns: list[str]) -> bool:
    """Whether a pattern names the path, or a directory that has it."""
    return any(pattern == EVERYTHING or f"{path}/".startswith(pattern + "/") or fnmatchcase(path + "/", pattern + "/*")
               for pattern in patterns)


def paths_in_requirements(text: str) -> Iterator[tuple[str, bool]]:
    """What may be a path, and whether it has further requirements."""
    for line in re.sub(r"\\\r?\n", "", text).splitlines():
        line = re.sub(r"(^|\s)#.*|;\s.*|\s(--hash|--config-settings|-C).*", "", line).strip()
        for option, value in re.findall(r"(?:^|\s)(-[rcfe]|--(?:requirement|constraint|find-links|editable))[\s=]*"
                                        r"(\"[^\"]*\"|'[^']*'|\S+)", line) or [("", line.rpartition("@")[2].strip())]:
            path = re.sub(r"^file:(//(\$\{PWD\}/)?)?|(\[.*\])?([#;].*)?$", "", value.strip("\"'"))
            if option or re.search(r"^\.|^file:|/|" + PIP_ARCHIVE, value):
                yield path, option in ("-r", "-c", "--requirement", "--constraint")


def requirements_inputs(tree: str) -> list[str]:
    """pip looks for some paths beside the file that names them, and for others in its working directory."""
    lists, others = ["requirements.txt"], []
    for name in lists:
        for path, is_list in paths_in_requirements(shipped_text(tree, name)):
            beside = os.path.normpath(os.path.join(os.path.dirname(name), path))
            if not is_list:
                others += [beside, os.path.normpath(path)]
            elif beside not in lists and not beside.startswith(("/", "../")):
                lists.append(beside)
    return lists + others


def python_steps(tree: str, paths: set[str]) -> list[Step]:
    """Programs start in the tree, so most projects need only their dependencies, which seldom change."""
    if "requirements.txt" in paths:
        script, inputs = [PIP + " -r requirements.txt"], requirements_inputs(tree)
    else:
        require("pyproject.toml" in paths, "build: python needs requirements.txt or pyproject.toml at the top of "
                "workload.directory; add one, or give build a command")
        project = shipped_text(tree, "pyproject.toml")
        is_package = re.search(r"(?m)^(\[project\.)?(scripts|entry-points)\b|^dynamic\s*=[^]]*[\"']dependencies|file:",
                               project) or "src" in paths and "[build-system]" in project
        if is_package or "[project]" not in project:
            script, inputs = [PIP + " ."], [EVERYTHING]
        else:
            listing = '&& .venv/bin/python -c "$1" >.venv/requirements.txt &&'
            script = [PIP.replace("&&", listing) + " -r .venv/requirements.txt", "sh", LIST_DEPENDENCIES]
            inputs = ["pyproject.toml"]
    return [Step(["sh", "-c", *script], inputs, [".venv"], installs=True)]


def node_steps(tree: str, paths: set[str], installer: Installer | None) -> list[Step]:
    """installer: None for a build that does not follow the project."""
    require("package.json" in paths,
            "build: node needs package.json at the top of workload.directory; add one, or give build a command")
    text = shipped_text(tree, "package.json")
    try:
        package = json.loads(text)
        scripts = set(package.get("scripts") or [])
    except (ValueError, AttributeError, TypeError) as error:
        raise Refusal(422, f"build: package.json is malformed: {error}")
    local = [os.path.normpath(path) for key, value in package.items() if re.search("ependencies$|^overrides$", key)
             for path in re.findall(r'"(?:file:|(?=\./))([^"]+)"', json.dumps(value, ensure_ascii=False))]
    has_workspaces = "workspaces" in package or installer and search(tree, "pnpm-workspace.yaml", "^packages:")
    reads_more = has_workspaces or "binding.gyp" in paths or any(path + "/package.json" in paths for path in local)
    hooks = scripts & {*NPM_INSTALL_SCRIPTS}
    can_wait = installer and not reads_more and hooks <= {*LATE_SCRIPTS}
    late = [name for name in LATE_SCRIPTS if name in hooks and can_wait]
    inputs = ["package.json", *NPM_LOCKS, "yarn.lock", ".npmrc", "prisma", *local]
    install = ["sh", "-c", NPM, "sh", "ci" if paths & {*NPM_LOCKS} else "install", "--include=dev", "--no-audit",
               "--no-fund"]
    if installer and installer.command:
        install, inputs = ["sh", "-c", installer.command], inputs + (installer.inputs or [])
    words = ["sh", "-c", WITHOUT_SCRIPTS, "sh", *install] if late else install
    steps = [Step([OLD_NPM + word if word == NPM else word for word in words],
                  [EVERYTHING] if reads_more or hooks and not late else inputs, installs=True, name=words)]
    if names := late + ["build"] * ("build" in scripts):
        line = " && ".join(f"{installer.run_script} {name}" for name in names) if installer else ""
        steps.append(Step(["sh", "-c", line] if line else ["npm", "run", "build"], [EVERYTHING]))
    return steps


def language_steps(build: Build, language: str, tree: str, paths: set[str]) -> list[Step]:
    installer = installer_for(language, tree)
    if not build.follows_project:
        steps = python_steps(tree, paths) if language == "python" else node_steps(tree, paths, None)
        lock = next((name for name in installer.signs if "lock" in name), "") if installer else ""
        if lock and not paths & {"requirements.txt" if language == "python" else "", *NPM_LOCKS}:
            steps[0].caveat = (f"the build does not read {lock}, and may choose other versions. To pin them, write: "
                               f"build: {{language: {language}, tools: project}}")
        return steps
    if language == "node":
        return node_steps(tree, paths, installer or Installer({}))
    require(installer, f"build: workload.directory has no {language} project at its top level; check the ignore file")
    assert installer
    if not installer.command:
        return python_steps(tree, paths)
    inputs = [EVERYTHING] if installer.inputs is None else installer.inputs
    caveats = [text for path, expression, text in LANGUAGES[language].caveats if search(tree, path, expression)]
    return [Step(["sh", "-c", installer.command], inputs, installer.outputs, "; ".join(caveats), installs=True,
                 name=["sh", "-c", installer.former_command or installer.command])]


def steps_of(build: Build, tree: str, paths: set[str]) -> list[Step]:
    """paths: those of the shipped files. `inputs` belong to the command, or else add to those of the language."""
    steps = language_steps(build, build.language, tree, paths) if build.language else []
    inputs = [os.path.normpath(pattern) for pattern in build.inputs or []]
    for pattern in inputs:
        require(any(is_among(path, [pattern]) for path in paths),
                f"build: the input {pattern} is not in workload.directory; check the path and the ignore file")
    if not build.command:
        return [replace(step, inputs=step.inputs + inputs) for step in steps]
    outputs = [os.path.normpath(path) for path in build.outputs or []]
    return [*steps, Step(build.command, [EVERYTHING] if build.inputs is None else inputs, outputs or None,
                         installs=not steps)]
