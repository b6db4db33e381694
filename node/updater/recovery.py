"""Keeps the images and builds of the last `update --rebuild` when the sender has lost its record.

A recovered record has no time of a rebuild. Without one, its settings would select what was pinned before the first
rebuild. So they stand for the time that the node had at the recovery.
"""
from .node import Node
from .settings import Occasion, Settings, parse_settings


def with_last_rebuild(node: Node, settings: Settings, occasion: Occasion) -> Settings:
    """The caller holds update_lock."""
    if not occasion.recovered_at_ms:
        return settings

    if occasion.recovered_at_ms != node.state.recovered_at_ms:
        with node.changing() as state:
            state.recovered_at_ms = occasion.recovered_at_ms
            state.rebuilt_before_recovery = state.settings.rebuilt
            state.tools = with_unmarked_pins(state.tools, state.rebuilt_before_recovery)

    if settings.rebuilt or not node.state.rebuilt_before_recovery:
        return settings
    return parse_settings({**settings.document, "rebuilt": node.state.rebuilt_before_recovery}, node.layout)


def with_unmarked_pins(tools: dict[str, str], rebuilt: str) -> dict[str, str]:
    """Repeats the pins of this rebuild under the names by which the sender, its backups and a new node look for them.

    See pin_name in entering.py, and pin_port in engine_ready.py.
    """
    result = dict(tools)
    for name, value in tools.items():
        if rebuilt and name.endswith(rebuilt):
            unmarked = name.removesuffix(rebuilt)
            result[unmarked if name.startswith("port ") else unmarked.strip()] = value
    return result
