"""Checks whether a history of operations on one register is linearizable.

The search is that of Wing and Gong, with a set of the states that were tried. An operation whose outcome is unknown may
take effect at any time after its beginning, or never.
"""
import collections
import math

# kind: "read", "write" (None deletes), "swap" (writes if the value is `expected`) or "refused" (a swap that has found
# another value). An unknown outcome has the end UNKNOWN.
Operation = collections.namedtuple("Operation", "begin end kind value expected", defaults=[None])
UNKNOWN = math.inf
IMPOSSIBLE = object()


def step(state, operation):
    if operation.kind == "read":
        return state if operation.value == state else IMPOSSIBLE
    if operation.kind == "refused":
        return state if operation.expected != state else IMPOSSIBLE
    return operation.value if operation.kind == "write" or operation.expected == state else IMPOSSIBLE


def first_impossible(history):
    """None if the history is linearizable; else the operation beyond which no order gets."""
    known = sorted((each for each in history if each.end != UNKNOWN), key=lambda each: each.begin)
    unknown = [each for each in history if each.end == UNKNOWN]
    # A state: how many known operations in a row are done, which ones behind these, the unknown ones used, the value.
    stack, tried, furthest = [(0, frozenset(), frozenset(), None)], collections.defaultdict(list), 0
    while stack:
        first, done, used, value = stack.pop()
        while first in done:
            first, done = first + 1, done - {first}
        if first == len(known):
            return None
        # Having used more of the unknown operations opens no further way.
        if any(other <= used for other in tried[first, done, value]):
            continue
        tried[first, done, value].append(used)
        furthest = max(furthest, first)
        ready, earliest_end = [], UNKNOWN
        for index in range(first, len(known)):
            if known[index].begin > earliest_end:
                break
            if index not in done:
                ready.append(index)
                earliest_end = min(earliest_end, known[index].end)
        for index, operation in enumerate(unknown):
            if index not in used and operation.begin <= earliest_end:
                if (after := step(value, operation)) is not IMPOSSIBLE:
                    stack.append((first, done, used | {index}, after))
        for index in ready:
            if (after := step(value, known[index])) is not IMPOSSIBLE:
                stack.append((first, done | {index}, used, after))
    return known[furthest]
