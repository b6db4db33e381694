"""Makes the tree of a version, with its build, and keeps it as long as the version may come back.

state["trees"] has for the name of a tree:
  bundle        what it was made of
  builds        the keys of its build's steps
  is_bare       it lacks what the release command may write to it
  has_more      that command has added files
  is_rewritten  it has also changed or removed some
"""
import os
from typing import Any

from .accounts import accounts
from .build import run_build, sweep_builds
from .node import TREES, USERS, remember, state
from .plan import directory_of, trees_of
from .processes import is_alive, running
from .saved_build import drop_saved_builds
from .store import build_tree


def trees_in_use() -> set[str]:
    return {*trees_of(state["settings"]), *(each["tree"] for each in list(running.values()) if is_alive(each))}


def has_tree(name: str) -> bool:
    """A tree that nobody uses is made again, since a program may have changed it."""
    return name in trees_in_use() and os.path.exists(TREES + name)


def tree_notes(settings: Any) -> Any:
    return state["trees"].get(directory_of(settings), {})


def note_tree(settings: Any, **changes: Any) -> None:
    if name := directory_of(settings):
        notes = {**tree_notes(settings), "bundle": trees_of(settings)[name], **changes}
        if notes != tree_notes(settings):
            remember(trees={**state["trees"], name: notes})


def forget_commands_in(name: str) -> None:
    """If a version has failed and its tree is gone, so is what the commands have made in it."""
    for index, command in enumerate(state["done"]):
        if name in " ".join(command) and not os.path.exists(TREES + name):
            remember(done=state["done"][:index])
            break


def make_trees(settings: Any) -> None:
    may_share = len(accounts) == len(USERS)
    for name, bundle in trees_of(settings).items():
        if has_tree(name):
            continue
        is_application = name == directory_of(settings)
        if is_application and (not os.path.exists(TREES + name) or tree_notes(settings).get("is_rewritten")):
            note_tree(settings, is_bare=True)
        forget_commands_in(name)
        with build_tree(bundle, name, may_share) as tree:
            if is_application and "build" in settings:
                note_tree(settings, builds=run_build(settings, tree, may_share))


def builds_to_save(settings: Any) -> list[str]:
    return list(tree_notes(settings).get("builds", [])) if settings.get("build", {}).get("in_backups") else []


def note_release_number(settings: Any, occasion: Any) -> None:
    """An update that has failed leaves its number to the next one."""
    if "release" not in occasion:
        return
    kept = range(occasion["oldest_release"], occasion["release"])
    listed = {number: name for number, name in state["listed"].items() if int(number) in kept}
    listed[str(occasion["release"])] = directory_of(settings)
    if listed != state["listed"]:
        remember(listed=listed)


def trees_of_releases() -> set[str]:
    """Those that can't be made of their bundles alone, and these bundles."""
    return {kept for name, notes in state["trees"].items() for kept in (name, notes["bundle"])
            if name in state["listed"].values() and (notes.get("builds") or notes.get("has_more"))}


def forget_removed_trees() -> None:
    """The caller holds job_lock."""
    present = {name: notes for name, notes in state["trees"].items() if os.path.exists(TREES + name)}
    if present != state["trees"]:
        remember(trees=present)
    sweep_builds()
    drop_saved_builds(".", builds_to_save(state["settings"]),
                      *(present[name].get("builds", []) for name in state["former"] if name in present))
