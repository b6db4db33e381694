"""Runs one step of a build, in %c/shipping/builds/KEY, on copies of its inputs and of what earlier steps have made."""
from __future__ import annotations

import filecmp
import os
import re
import shutil
import stat
from typing import Iterator

from .base import Refusal, read, remove, require
from .commands import run_tool
from .entry import IMAGE
from .languages import TOOL_LINKS
from .node import Node
from .programs import build_variables
from .recipes import Step
from .sandbox import BUILD_HOME, files_with, run_confined
from .settings import Build
from .space import refusal, require_space, size_of, spare_bytes


def system_name() -> list[str]:
    """What was built on another system may not run on this one."""
    text = read("/etc/os-release") if os.path.exists("/etc/os-release") else ""
    return [os.uname().machine, *sorted(re.findall("(?m)^(?:ID|VERSION_ID)=.*", text))]


def copy_inputs(step: Step, directory: str) -> None:
    """From the objects, since a program may have changed the tree; and no hard links, since a build may write."""
    os.makedirs(directory)
    for entry in step.entries:
        target = f"{directory}/{entry.path}"
        os.makedirs(target if entry.kind == "directory" else os.path.dirname(target), exist_ok=True)
        if entry.kind == "link":
            os.symlink(entry.target, target)
        elif entry.is_file:
            shutil.copyfile("objects/" + entry.digest, target)
            os.chmod(target, entry.mode)


def is_kind(path: str, kind: int) -> bool:
    return os.path.lexists(path) and stat.S_IFMT(os.lstat(path).st_mode) == kind


def are_equal_files(one: str, other: str) -> bool:
    if not is_kind(one, stat.S_IFREG) or not is_kind(other, stat.S_IFREG):
        return False

    first, second = ((info.st_mode, info.st_uid, info.st_gid) for info in map(os.stat, (one, other)))
    return first == second and filecmp.cmp(one, other, shallow=False)


def leaves(source: str, target: str) -> Iterator[str]:
    """The paths in `source`, as deep as both have directories. So none leads through a link that a build has laid."""
    waiting = os.listdir(source)
    while waiting:
        path = waiting.pop()
        if is_kind(f"{source}/{path}", stat.S_IFDIR) and is_kind(f"{target}/{path}", stat.S_IFDIR):
            waiting += [f"{path}/{name}" for name in os.listdir(f"{source}/{path}")]
        else:
            yield path


def leads_through_link(top: str, path: str) -> bool:
    parent = os.path.dirname(f"{os.path.realpath(top)}/{path}")
    return os.path.realpath(parent) != parent


def add_outputs(node: Node, steps: list[Step], top: str, is_tree: bool, may_share: bool = False) -> None:
    """A step without `outputs` has those of the steps before it. Packages are too many to be copied for each tree."""
    first = max([index for index, step in enumerate(steps) if not step.outputs], default=0)
    for step in steps[first:]:
        built = node.layout.builds + step.key
        for path in step.outputs or leaves(built, top):
            source, target = f"{built}/{path}", f"{top}/{path}"
            require(not leads_through_link(top, path) and not leads_through_link(built, path),
                    f"build: the output {path} is behind a symbolic link; use the real path")
            if are_equal_files(source, target):
                continue
            remove(target)
            os.makedirs(os.path.dirname(target), exist_ok=True)
            if os.path.exists(source + "/pyvenv.cfg") or path == IMAGE:
                os.symlink(source, target)
            else:
                is_shared = is_tree and (may_share or os.path.basename(path) == "node_modules")
                run_tool(node, "cp", "-alT" if is_shared else "-aT", source, target)


def share_unchanged(source: str, target: str) -> None:
    for path in leaves(source, target):
        if are_equal_files(f"{source}/{path}", f"{target}/{path}"):
            os.unlink(f"{target}/{path}")
            os.link(f"{source}/{path}", f"{target}/{path}")


def link_tools(node: Node, top: str, tools: dict[str, str]) -> None:
    remove(f"{top}/{TOOL_LINKS}")
    for name, key in tools.items():
        os.makedirs(f"{top}/{TOOL_LINKS}", exist_ok=True)
        os.symlink(f"{node.layout.builds}{key}/env", f"{top}/{TOOL_LINKS}/{name}")


def run_step(node: Node, build: Build, step: Step, earlier: list[Step]) -> None:
    layout, directory = node.layout, node.layout.builds + step.key
    remove(directory)
    copy_inputs(step, directory)
    add_outputs(node, earlier, directory, is_tree=False)
    link_tools(node, directory, step.tools)
    variables = {name: layout.expand(value, directory)
                 for name, value in {**step.public, **(build.environment or {})}.items()}
    secrets = {name: layout.expand(value, directory) for name, value in (build.secrets or {}).items() if step.installs}
    try:
        run_confined(node, [layout.expand(word, directory) for word in step.command], directory,
                     build_variables(build, directory, variables, builds=True), build.timeout_s, step.what, secrets,
                     is_podman=step.outputs == [IMAGE], for_engine=build.for_engine)
    finally:
        if files_with(secrets, layout.builds + BUILD_HOME):  # Later steps could read it there.
            remove(layout.builds + BUILD_HOME)
        if leaks := files_with(secrets, directory):
            remove(directory)
    require(not leaks, f"the build wrote a value of build.secrets into {', '.join(leaks[:3])}, so backups would "
                       "contain the secret; make these files refer to the variable instead")
    for path in step.outputs or []:
        require(os.path.lexists(f"{directory}/{path}"), f"the build did not create its output {path}")
    if earlier:
        share_unchanged(layout.builds + earlier[-1].key, directory)


def run_step_in_space(node: Node, build: Build, step: Step, earlier: list[Step]) -> None:
    """Expects what the step takes in the running version. If it fills the disk, it goes, and old releases make way."""
    builds, running = node.layout.builds, node.state.trees.get(node.state.settings.tree_name)
    before = [builds + key for key in running.builds[len(earlier):][:1]] if running and step.inputs else []
    require_space(node, "the build", max(size_of(*before), sum(each.size for each in step.entries)), len(step.entries))
    reserve = spare_bytes(0) // 2  # as in run_confined
    try:
        return run_step(node, build, step, earlier)
    except (OSError, Refusal) as failure:
        output = getattr(failure, "output", str(failure)) or ""  # It may speak of another disk, such as /tmp.
        if spare_bytes(reserve) >= 0 and not ("No space left on device" in output and spare_bytes() < 1 << 28):
            raise
    remove(builds + step.key)
    remove(builds + BUILD_HOME)
    had = spare_bytes()
    while spare_bytes() <= 2 * max(had, 0) and node.make_way(0):
        pass
    if spare_bytes() < had + (1 << 20):
        raise refusal(node, "the build was stopped and removed, because it needs more disk space", output=output)
    run_step_in_space(node, build, step, earlier)
