"""Runs the steps of `build`, and adds their outputs to a tree.

A step's key is a digest of its command, inputs and tools, and of the steps before it, so versions share the result. It
stays where it was made, because a virtual environment names its own path.
"""
import os
import re
import subprocess

from .base import Refusal, digest_of, read, remove, require
from .image import declared_variables, explain_late_syntax, image_step, lend_bases, seal_image, with_logins
from .languages import TOOL_LINKS, TOOLS
from .manifest import Entry, entries
from .node import Node
from .recipes import EVERYTHING, Step, is_among, steps_of
from .sandbox import BUILD_HOME
from .saved_build import saved_name, unpack_build
from .settings import Build, Settings
from .steps import add_outputs, link_tools, run_step_in_space, system_name
from .tools import Toolbox

NO_NETWORK = r"(?i)network is unreachable|name resolution|resolv(e|ing) |dial (tcp|udp)|EAI_AGAIN|ENOTFOUND|ENETUNREACH"


def describe_system() -> str:
    """Such as "debian 12, Python 3.11". node/scripts/host_changes.sh compares it with the same words of its own."""
    line = '. /etc/os-release && echo "$ID $VERSION_ID, $(python3 -V | cut -d . -f 1,2)"'
    return subprocess.run(["sh", "-c", line], capture_output=True, text=True, errors="replace").stdout.strip()


def has_other_python(directory: str, system: str) -> bool:
    is_own = os.path.islink(f"{directory}/{TOOL_LINKS}/python")
    text = read(path) if os.path.isfile(path := directory + "/.venv/pyvenv.cfg") and not is_own else ""
    return any(not system.endswith(" " + version) for version in re.findall(r"(?m)^version = (\d+\.\d+)", text))


def inputs_of(step: Step, manifest: list[Entry]) -> list[Entry]:
    """The entries that a step reads, with what their links lead to, and without shipped copies of its outputs."""
    patterns = list(step.inputs)
    links = {entry.path: entry.target for entry in manifest if entry.kind == "link"}
    while reached := [link for link in links
                      if is_among(link, patterns) or any(pattern.startswith(link + "/") for pattern in patterns)]:
        for link in reached:
            patterns += [link, os.path.normpath(os.path.join(os.path.dirname(link), links.pop(link)))]
    return [entry for entry in manifest if is_among(entry.path, patterns)
            and (entry.path in step.inputs or not is_among(entry.path, step.outputs or []))]


def plan_build(node: Node, build: Build, bundle: str, tree: str, tools: dict[str, str]) -> list[Step]:
    """The workload's variables are for the steps that see the code, so that a new value installs nothing."""
    manifest = list(entries(bundle))
    paths = {entry.path for entry in manifest}
    steps = [image_step(node, build, tree)] if build.dockerfile else steps_of(build, tree, paths)
    key = digest_of([system_name(), build.environment, *sorted(tools.values()), *filter(None, [build.rebuilt])])
    plain = declared_variables(build, tree) if build.dockerfile else build.plain or {}
    for step in steps:
        step.entries, step.tools = inputs_of(step, manifest), tools
        step.public = {**plain, **(build.public or {})} if EVERYTHING in step.inputs or not step.installs else {}
        step.key = key = digest_of([key, step.name or step.command, step.outputs,
                                    [entry.line() for entry in step.entries], *sorted(step.public.items())])[:32]
    return steps


def is_outdated(node: Node, key: str, system: str) -> bool:
    systems = {tree.system for tree in node.state.trees.values() if tree.system and key in tree.builds}
    return system not in systems if systems else has_other_python(node.layout.builds + key, system)


def settle_keys(node: Node, steps: list[Step], system: str) -> list[str]:
    """Another Python alone changes no key: a salt then spares the running build."""
    salted = [digest_of([step.key, system])[:32] for step in steps]
    has_salt = set(salted) & set(node.state.built) or os.path.isfile(f"{node.layout.data}/{saved_name(salted)}")
    if has_salt or any(is_outdated(node, step.key, system) for step in steps):
        for step, key in zip(steps, salted):
            step.key = key
    return [step.key for step in steps]


def explain_withheld(build: Build, output: str) -> str:
    """For a build that has failed. Empty unless its last lines name a variable that it has not got."""
    names = [name for name in build.withheld or [] if re.search(rf"\b{name}\b", output)]
    if not names:
        return ""
    return (f"the build does not get {', '.join(names)} from workload.environment; if the build needs a value, set a "
            "non-secret value in workload.build.environment")


def explain_isolation(node: Node, build: Build, output: str) -> str:
    """For a build that has failed. Empty unless it has tried to leave a node that can't reach the internet."""
    if not (build.for_engine and node.layout.is_local and re.search(NO_NETWORK, output)):
        return ""

    remedy = "include the packages in workload.directory, or name a mirror on this machine"
    if build.dockerfile:
        remedy = "get the base images with `podman pull` on this machine, and " + remedy
    return f"with the provider `local`, the nodes of a swarm have no internet access: {remedy}"


def drop_outdated_caches(node: Node, build: Build) -> None:
    """They have the base images and packages that `update --rebuild` is to renew."""
    if build.rebuilt != node.state.rebuilt:
        remove(node.layout.builds + BUILD_HOME)
        with node.changing() as state:
            state.rebuilt = build.rebuilt


def run_steps(node: Node, build: Build, steps: list[Step], tree: str) -> None:
    caveats = [step.caveat for step in steps if step.caveat]
    try:
        for index, step in enumerate(steps):
            if step.key not in node.state.built:
                run_step_in_space(node, build, step, steps[:index])
                node.note_built(step.key)
    except Refusal as failure:
        causes = [explain_withheld(build, failure.output or ""), explain_isolation(node, build, failure.output or ""),
                  explain_late_syntax(build, tree) if build.dockerfile else ""]
        failure.message = "; ".join([failure.message, *filter(None, causes), *caveats])
        raise
    for caveat in caveats:
        node.warn(caveat)


def run_build(node: Node, settings: Settings, tree: str, may_share: bool, system: str,
              recorded: dict[str, str]) -> tuple[list[str], list[str]]:
    """Returns the keys of the steps, and of the tools. recorded: as for Toolbox."""
    build, running = settings.build, node.state.trees.get(node.state.settings.tree_name)
    assert build
    require(os.path.isdir(tree), "build: workload.directory is a file, not a directory")
    with node.changing() as state:
        state.built = [key for key in state.built if os.path.isdir(node.layout.builds + key)]
    is_new = not node.state.settings and not node.state.trees.keys() - {settings.tree_name}
    toolbox = Toolbox(node, build, tree, recorded)
    steps = plan_build(node, build, settings.trees[settings.tree_name], tree, toolbox.keys)
    keys = settle_keys(node, steps, system)
    with node.changing() as state:
        state.last_build = [*toolbox.keys.values(), *keys]
    if is_new and keys and set(keys).isdisjoint(node.state.built):
        unpack_build(node, keys)
    is_due = not set(keys) <= set(node.state.built)
    if is_due:
        drop_outdated_caches(node, build)
    toolbox.install(*(name for name in toolbox.keys if is_due or settings.runs_code and not TOOLS[name].only_builds))
    toolbox.record()
    if build.dockerfile and is_due:
        lend_bases(node, build, tree)
    run_steps(node, with_logins(build, settings) if build.dockerfile else build, steps, tree)
    if build.dockerfile and not build.for_engine:
        seal_image(node, keys[0], build.for_containers, running.builds if running and is_due else [])
    add_outputs(node, steps, tree, True, may_share)
    link_tools(node, tree, toolbox.keys)
    return keys, list(toolbox.keys.values())


def sweep_builds(node: Node) -> None:
    """Keeps what trees use, and the finished steps of the last build: its next attempt needs them."""
    with node.changing() as state:
        used = {*state.last_build, *state.images, *(process.tree for process in node.processes.alive()),
                *(key for tree in state.trees.values() for key in tree.builds + tree.tools)}
        state.built = [key for key in state.built if key in used]
    builds = node.layout.builds
    for name in os.listdir(builds) if os.path.isdir(builds) else []:
        if name not in (BUILD_HOME, *node.state.built):
            remove(builds + name)
