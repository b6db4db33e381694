"""Restores the data directory's files to a point in time."""
import json
import os
import subprocess
from pathlib import Path

from postgresql.server import Settings, say
from .files import as_pattern, is_held
from .repository import Repository
from .snapshots import ARGUMENTS_MAX, list_snapshots, seconds_of


def add_changes(repository: Repository, part: Settings, snapshot: str, times: tuple[float, float], side: Path) -> None:
    """Adds the files of a later snapshot that had got their content between these times."""
    with repository.restic_output("ls", "--no-lock", snapshot) as listing:
        paths = [node["path"] for node in map(json.loads, listing) if node.get("type") in ("file", "symlink")
                 and node["path"].startswith(part["root"] + "/") and times[0] <= seconds_of(node["ctime"]) <= times[1]]
    for first in range(0, len(paths), ARGUMENTS_MAX):
        repository.restic("restore", "--no-lock", snapshot, f"--target={side}/later",
                          *(f"--include={as_pattern(path)}" for path in paths[first:first + ARGUMENTS_MAX]))
    if paths and subprocess.call(["cp", "-alT", "--remove-destination", side / "later", side / "base"]):
        say("some files are as they were a little before that moment")
    remove_tree(side / "later")


def remove_tree(path: Path) -> None:
    subprocess.run(["sh", "-c", 'find "$0" -type d -exec chmod u+rwx {} +; rm -rf "$0"', path], capture_output=True)


def restore_files(repository: Repository, recipe: Settings) -> None:
    """Into the working directory. Files that commands have held still fit only each other."""
    part, moment, side = recipe["files"], recipe["moment"], Path(".memories-restore").absolute()
    snapshots = [{"id": part["snapshot"]}] if recipe["is_last"] or moment >= part["ended"] else \
        [one for one in list_snapshots(repository) if one["host"] == part["host"]]
    while snapshots[1:] and snapshots[1]["ended"] <= moment:
        del snapshots[0]
    repository.restic("restore", "--no-lock", snapshots[0]["id"], f"--target={side}/base")
    for before, later in zip(snapshots, snapshots[1:]):
        if before["at"] <= moment and not is_held(recipe["layout"]["files"]):
            add_changes(repository, part, later["id"], (before["at"] - 1, moment), side)
    root, copies = (Path(f"{side}/base{part[name]}") for name in ("root", "copies"))
    for copy in [path for path in copies.rglob("*") if path.is_file()]:
        if (target := root / copy.relative_to(copies)).parent == target.parent.resolve():
            os.renames(copy, target)
    subprocess.run(["sh", "-ec", 'find "$0" "(" -type b -o -type c ")" -delete; cp -alT "$0" .', root], check=True)
    remove_tree(side)
