"""Makes the tree of a version, with its build, and keeps it as long as the version may come back."""
import os
from dataclasses import replace

from .base import remove
from .build import describe_system, has_other_python, plan_build, run_build, sweep_builds
from .kept import link_kept, set_aside_shipped
from .node import Node
from .saved_build import drop_saved_builds
from .settings import Occasion, Settings
from .state import Tree
from .static_site import prepare_site
from .store import build_tree


def trees_in_use(node: Node) -> set[str]:
    used = (name for process in node.processes.alive() for name in (process.tree, process.mounted_tree))
    return {*node.state.settings.trees, *filter(None, used)}


def has_tree(node: Node, name: str) -> bool:
    """A tree that nobody uses is made again, since a program may have changed it."""
    return name in trees_in_use(node) and os.path.exists(node.layout.trees + name)


def tree_of(node: Node, settings: Settings) -> Tree:
    """What is known of the application's tree."""
    return node.state.trees.get(settings.tree_name, Tree())


def note_tree(node: Node, settings: Settings, tree: Tree) -> None:
    if name := settings.tree_name:
        with node.changing() as state:
            state.trees = {**state.trees, name: replace(tree, bundle=settings.trees[name])}


def forget_commands_in(node: Node, name: str) -> None:
    """If a version has failed and its tree is gone, so is what the commands have made in it."""
    for index, command in enumerate(node.state.done):
        if name in " ".join(command) and not os.path.exists(node.layout.trees + name):
            with node.changing() as state:
                state.done = state.done[:index]
            break


def system_for(settings: Settings) -> str:
    """Empty if the application's tree has only shipped files, which are the same on any system."""
    is_added_to = settings.build or any(settings.tree in " ".join(command) for command in settings.commands)
    return describe_system() if settings.tree_name and is_added_to else ""


def is_of_former_system(node: Node, settings: Settings, system: str) -> bool:
    """Earlier releases have not noted a tree's system, but its virtual environment and the keys of its build tell."""
    known = tree_of(node, settings)
    if not system or not os.path.exists(settings.tree):
        return False
    if known.system or not (known.builds and settings.build):
        return known.system != system if known.system else has_other_python(settings.tree, system)
    bundle = settings.trees[settings.tree_name]
    steps = plan_build(node, settings.build, bundle, settings.tree, {}) if os.path.exists("manifests/" + bundle) else []
    return known.builds != [step.key for step in steps] or has_other_python(settings.tree, system)


def put_tree_aside(node: Node, settings: Settings) -> None:
    """Nothing of it gets into its successor. Its programs keep their working directory until they are restarted."""
    note_tree(node, settings, replace(tree_of(node, settings), is_bare=True))
    with node.changing() as state:
        state.migrations += 1
    remove(settings.tree + ".former")
    os.rename(settings.tree, settings.tree + ".former")
    forget_commands_in(node, settings.tree_name)


def make_trees(node: Node, settings: Settings, system: str, occasion: Occasion) -> None:
    may_share = len(node.accounts.of_service) == len(node.layout.users)
    for name, bundle in settings.trees.items():
        is_application, known = name == settings.tree_name, tree_of(node, settings)
        is_outdated = is_application and is_of_former_system(node, settings, system)
        if has_tree(node, name) and not is_outdated:
            continue
        if is_application and (not os.path.exists(settings.tree) or known.is_rewritten):
            note_tree(node, settings, replace(known, is_bare=True))
        forget_commands_in(node, name)
        with build_tree(bundle, node.layout.trees + name, may_share) as path:
            if not is_application:
                continue
            set_aside_shipped(path, settings)
            keys, tools = list[str](), list[str]()
            if settings.build:
                with node.build_report.timing():
                    keys, tools = run_build(node, settings, path, may_share, system, occasion.tools)
            if settings.static:
                prepare_site(path, settings, node.state.settings)
            link_kept(node, path, settings)
            if is_outdated:
                put_tree_aside(node, settings)
            note_tree(node, settings, replace(tree_of(node, settings), builds=keys, tools=tools, system=system))
    note_tree(node, settings, replace(tree_of(node, settings), system=system))


def builds_to_save(node: Node, settings: Settings) -> list[str]:
    return tree_of(node, settings).builds if settings.build and settings.build.in_backups else []


def note_release_number(node: Node, settings: Settings, occasion: Occasion) -> None:
    """An update that has failed leaves its number to the next one."""
    if occasion.release is None:
        return
    kept = range(occasion.oldest_release, occasion.release)
    with node.changing() as state:
        state.listed = {number: name for number, name in state.listed.items() if int(number) in kept}
        state.listed[str(occasion.release)] = settings.tree_name


def trees_of_releases(node: Node) -> set[str]:
    """Those that can't be made of their bundles alone, and these bundles."""
    return {kept for name, tree in node.state.trees.items() for kept in (name, tree.bundle)
            if name in node.state.listed.values() and (tree.builds or tree.tools or tree.has_more)}


def give_up_oldest(node: Node, coming: list[str]) -> bool:
    """Leaves a version to the next sweep, the former one last. The disk may be too full to save the state yet."""
    state, spare = node.state, trees_of_releases(node) - {*trees_in_use(node), *coming, *node.state.former}
    names = [state.listed[number] for number in sorted(state.listed, key=int) if state.listed[number] in spare]
    gone = set(names[:1] or state.former) - {*state.settings.version, *coming}
    node.state = replace(state, former=[name for name in state.former if name not in gone],
                         listed={number: name for number, name in state.listed.items() if name not in gone})
    return bool(gone)


def forget_removed_trees(node: Node, coming: str = "") -> None:
    """The caller holds update_lock. coming: a tree that is being made."""
    with node.changing() as state:
        state.trees = {name: tree for name, tree in state.trees.items()
                       if name == coming or os.path.exists(node.layout.trees + name)}
    sweep_builds(node)
    drop_saved_builds(".", builds_to_save(node, state.settings),
                      *(state.trees[name].builds for name in (*state.former, coming) if name in state.trees))
