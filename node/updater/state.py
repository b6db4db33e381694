"""What the updater remembers in state.json. The updaters of earlier releases read and write that file too."""
from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, field, replace

from .base import Document, load, members_of, parse, save
from .layout import Layout
from .settings import Settings, parse_settings

STATE_FILE = "state.json"


@dataclass(frozen=True)
class WrittenFile:
    digest: str
    mode: int | None  # None: the writing was cut off
    owner: int | list[int] | None = None  # the id of its service's account, or those of all that share it


@dataclass(frozen=True)
class Tree:
    bundle: str = ""  # what it was made of
    builds: list[str] = field(default_factory=list)  # the keys of its build's steps
    tools: list[str] = field(default_factory=list)  # the keys of their tools
    served_ns: int = 0  # when it last took the place of another
    is_bare: bool = False  # it lacks what the release command may write to it
    has_more: bool = False  # that command has added files
    is_rewritten: bool = False  # it has also changed or removed some
    system: str = ""  # on which a build or a command has added to it, in the words of describe_system


@dataclass
class State:
    settings: Settings  # those that are in force
    former: list[str] = field(default_factory=list)  # the bundles and trees of the version before
    prepared: list[str] = field(default_factory=list)  # the bundles of a version that waits for the node's restart
    written: dict[str, WrittenFile] = field(default_factory=dict)  # the files that are in place, by their paths
    done: list[list[str]] = field(default_factory=list)  # the commands that have run
    done_for_all: list[list[str]] = field(default_factory=list)  # `done` when a command without %p changed last
    released: list[str] = field(default_factory=list)  # the keys of the release commands that have run on this node
    treeless: list[str] = field(default_factory=list)  # those of them that have written nothing to their trees
    data_tell: bool = False  # whether the data have got such a list of their own
    migrations: int = 0  # how often the data or the tree have changed below running programs of their version
    trees: dict[str, Tree] = field(default_factory=dict)  # by their names
    listed: dict[str, str] = field(default_factory=dict)  # the tree of each release that the sender keeps, by number
    built: list[str] = field(default_factory=list)  # the keys of the build steps whose results are whole
    last_build: list[str] = field(default_factory=list)  # the keys of all steps of the build that began last
    unflushed_boot: str | None = None  # the boot in which a step has used the builds' caches, until their flush
    tools: dict[str, str] = field(default_factory=dict)  # the version that was chosen for "TOOL RANGE"
    images: list[str] = field(default_factory=list)  # the keys of the ready images of the last two versions
    rebuilt: str = ""  # that of the settings for which the builds' caches were filled
    recovered_at_ms: int = 0  # This and the next field belong to recovery.py.
    rebuilt_before_recovery: str = ""
    adopting: dict[str, int] = field(default_factory=dict)  # when the places of newly kept paths were filled, in ns
    unsaved: str | None = None  # the previous tree, until the files that programs have written to it are copied
    slot: int = 0  # which of the two ports of a service that overlaps serves


def stored_settings(document: Document, layout: Layout) -> Settings:
    """Those of a later release may have another form. They must not keep the updater from taking new ones."""
    with suppress(Exception):
        return parse_settings(document, layout)
    print("the node's stored workload settings can't be read; the next update replaces them", flush=True)
    return replace(parse_settings({}, layout), document=document, is_unreadable=True)


def load_state(layout: Layout) -> State:
    stored: Document = load(STATE_FILE)
    settings = stored.get("settings", {})
    if settings and "adopting" not in stored:  # Release 1.0 wrote the file. Its rules hold until new settings arrive.
        settings = {**settings, "confine_jobs": False, "isolate_root": False}

    return parse(State, {"done_for_all": stored.get("done", []), **stored},
                 settings=stored_settings(settings, layout),
                 written={path: WrittenFile(*file) for path, file in stored.get("written", {}).items()},
                 trees={name: parse(Tree, tree) for name, tree in stored.get("trees", {}).items()})


def save_state(state: State) -> None:
    written = {path: [file.digest, file.mode, *([] if file.owner is None else [file.owner])]
               for path, file in state.written.items()}
    save(STATE_FILE, dict(members_of(state), settings=state.settings.document, written=written))
