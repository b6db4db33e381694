"""Keeps the node's versions of memories' own programs in a shipment that does not belong to an update.

The sender lists the programs in `occasion.kept_programs`: the paths of files, and %p for the directory.
"""
from __future__ import annotations

import copy

from .base import Document
from .node import Node
from .settings import Settings, digest_in, parse_settings
from .store import is_whole
from .trees import has_tree

DIRECTORY = "%p"


def options_of(document: Document, program: str) -> set[str]:
    """The long options with which the services start a program."""
    commands = [service["command"] for service in document["services"]]
    return {word.partition("=")[0] for command in commands if f"{command[0]}/".startswith(program + "/")
            for word in command if word.startswith("--")}


def current_path(current: Document, wanted: Document, program: str) -> str:
    """A newly planned service may have its program at another path: release 1.0 ran the gateway from the server's."""
    names = {service["name"] for service in wanted["services"] if service["command"][0] == program}
    return next((str(service["command"][0]) for service in current["services"] if service["name"] in names), program)


def find_kept(node: Node, wanted: Document, program: str) -> str:
    """The reference of the node's version of a program; empty if the node needs the sender's."""
    current = node.state.settings.document
    path = current_path(current, wanted, program)
    sources = {file["path"]: file.get("source", "") for file in current.get("files", [])}
    reference: str = current.get("directory", "") if program == DIRECTORY else sources.get(path, "")
    if not reference or options_of(wanted, program) - options_of(current, path):  # It may not know a new option.
        return ""

    bundle = digest_in(reference)
    return reference if has_tree(node, bundle) or is_whole(bundle) else ""


def with_kept_programs(node: Node, settings: Settings, programs: list[str]) -> Settings:
    """A program that the node lacks stays the sender's. The caller holds update_lock."""
    current = node.state.settings
    if not programs or not current or current.is_unreadable:
        return settings

    document = copy.deepcopy(dict(settings.document))
    kept = {program: reference for program in programs if (reference := find_kept(node, document, program))}
    for file in document.get("files", []):
        if file["path"] in kept:
            file["source"] = kept[file["path"]]
    if DIRECTORY in kept:
        document["directory"] = kept[DIRECTORY]
    return parse_settings(document, node.layout)
