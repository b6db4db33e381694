"""All that an updater knows of its node. One is made at the start, and handed to the other modules."""
from __future__ import annotations

import copy
import pkgutil
import re
import threading
import time
from contextlib import contextmanager, suppress
from typing import Callable, Iterator

from .accounts import Accounts
from .base import flush_file_systems, load, save
from .build_report import BuildReport
from .layout import Layout
from .processes import ProcessTable, Program
from .state import State, load_state, save_state
from .store import Store

UNDELIVERED_FILE = "undelivered.json"


def search_path_names() -> list[str]:
    script = (pkgutil.get_data(__package__, "as_root.sh") or b"").decode()
    return script.split("memories_paths='")[1].split("'")[0].split()


class Node:
    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.began = time.monotonic()
        self.state = load_state(layout)
        self.accounts = Accounts(layout)
        self.store = Store(layout)
        self.processes = ProcessTable(self.variables_for_root)
        self.update_lock = threading.Lock()  # held while settings are put into force
        self.warnings: list[str] = []  # for the sender of these settings
        self.build_report = BuildReport()  # likewise
        self.notes: list[str] = []  # likewise
        self.undelivered: list[str] = load(UNDELIVERED_FILE).get("warnings", [])  # each update repeats them
        self.make_way: Callable[[int], bool] = lambda missing_bytes: False  # see Handler.make_way

    @contextmanager
    def changing(self) -> Iterator[State]:
        """Gives a copy of the state, whose members may be replaced. It counts once it is on the disk."""
        changed = copy.copy(self.state)
        yield changed
        if changed != self.state:
            save_state(changed)
            self.state = changed

    @contextmanager
    def recording_done(self) -> Iterator[State]:
        """As `changing`, for each record that keeps work from being done again. It flushes that work first."""
        flush_file_systems(self.layout.written_directories)
        with self.changing() as state:
            yield state

    def note_built(self, *keys: str) -> None:
        with self.recording_done() as state:
            state.built = [*state.built, *keys]
            state.unflushed_boot = None

    def variables_for_root(self, program: Program) -> dict[str, str]:
        """Without those that lead to code which another account, or a build, has written; as in as_root.sh."""
        if not self.state.settings.isolate_root:
            return program.environment

        layout, built = self.layout, [self.layout.trees, self.layout.app] if self.state.settings.build else []
        places = [layout.data, layout.log, *built] if program.name in self.accounts.of_service else []
        if not places:
            return program.environment

        names = "|".join(["LD_.*", "NODE_OPTIONS", *search_path_names()])
        return {name: value for name, value in program.environment.items()
                if not (re.fullmatch(names, name) and any(path in value for path in places)
                        or name.startswith("LD_") and re.search("(^|:)(?!/)", value))}

    def warn(self, text: str) -> None:
        if text not in self.warnings:
            self.warnings.append(text)

    def warn_until_delivered(self, text: str) -> None:
        """An update goes on when its sender has given up."""
        self.warn(text)
        if text not in self.undelivered:
            self.store_undelivered([*self.undelivered, text])

    def confirm_delivery(self, warnings: list[str]) -> None:
        if set(warnings) & set(self.undelivered):
            self.store_undelivered([text for text in self.undelivered if text not in warnings])

    def store_undelivered(self, warnings: list[str]) -> None:
        self.undelivered = warnings
        with suppress(OSError):
            save(UNDELIVERED_FILE, {"warnings": warnings})
