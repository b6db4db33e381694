"""Decides which part of a command's output is frozen, and whether later output still has that part."""
import json
import re
from typing import Any, Iterator

# Text that differs from run to run.
MASKS = [
    (r"\b([a-z]+-[a-z]+)-\d{8}-\d{6}(-\d+)?", r"\1-<id>"),
    (r"\b20\d\d-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z", "<time>"),
    (r"\b(?!127\.0\.0\.1\b|0\.0\.0\.0\b)\d+\.\d+\.\d+\.\d+\b", "<address>"),
    (r"\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b", "<uuid>"),
    (r"\b[0-9a-f]{8,16}-[0-9a-f]{16}\b", "<hex>-<hex>"),  # a lineage: etcd's id of a cluster has no leading zeros
    (r"(?<![0-9a-z])[0-9a-f]{16,}\b", "<hex>"),
    (r"(://[\w-]+):[^@/ ]+@", r"\1:<password>@"),
]
# Only the type of these fields is frozen: they are prose for people, or depend on the machine.
VARYING = {"message", "hint", "cause", "notes", "warnings", "why", "summary", "description", "actor", "bytes",
           "days_left", "instance_id", "data", "space", "version", "MEMORIES_SERVER_TOKEN", "PGPASSWORD",
           "current_release", "health_conditions", "no_changes", "node_memory", "not_backed_up", "software", "up_ms"}
TYPES = {str: "<string>", int: "<number>", float: "<number>", bool: "<boolean>", list: "<array>", dict: "<object>"}
TYPE_NAMES = ["string", "number", "boolean", "array", "object", "null"]  # from a step that prints only types
LABELLED = re.compile(r"([A-Z][\w ]*): (.*)")
WIDTH = 140


def normalize(output: str, directory: str) -> list[str]:
    output = output.replace(directory, "<dir>")
    for pattern, mask in MASKS:
        output = re.sub(pattern, mask, output)
    return [" ".join(line.split()) for line in output.splitlines() if line.strip()]


def parse(lines: list[str]) -> Any:
    """Returns the JSON object or array in these lines, or None if they are text."""
    try:
        document = json.loads("\n".join(lines))
    except ValueError:
        return None
    return document if isinstance(document, (dict, list)) else None


# ---- Recording ----

def generalize(value: Any, varying: set[str]) -> Any:
    if isinstance(value, list):
        return [generalize(item, varying) for item in value]
    if isinstance(value, dict):
        return {key: TYPES.get(type(item)) if key in varying and item not in TYPE_NAMES else generalize(item, varying)
                for key, item in value.items()}
    return value


def generalize_line(line: str, varying: set[str]) -> str:
    match = LABELLED.fullmatch(line)
    if match and match[1].lower().replace(" ", "_") in varying:
        return f"{match[1]}: <string>"
    return line


def wrap(document: Any) -> list[str]:
    lines = [""]
    for piece in json.dumps(document, ensure_ascii=False, separators=(",\n", ": ")).split("\n"):
        if lines[-1] and len(lines[-1] + piece) > WIDTH:
            lines.append(" ")
        lines[-1] += piece + " "
    return lines


def freeze(lines: list[str], also_varying: list[str]) -> list[str]:
    varying = VARYING.union(also_varying)
    document = parse(lines)
    if document is None:
        return [generalize_line(line, varying) for line in lines]
    return wrap(generalize(document, varying))


# ---- Comparing ----

def value_differences(frozen: Any, actual: Any, path: str) -> Iterator[str]:
    kind = TYPES.get(type(actual))
    if isinstance(frozen, dict) and isinstance(actual, dict):
        for key, item in frozen.items():
            if key in actual:
                yield from value_differences(item, actual[key], f"{path}.{key}")
            else:
                yield f"{path}.{key} is missing"
    elif isinstance(frozen, list) and isinstance(actual, list) and len(frozen) == len(actual):
        for index, item in enumerate(frozen):
            yield from value_differences(item, actual[index], f"{path}[{index}]")
    elif frozen != kind and (frozen, TYPES.get(type(frozen))) != (actual, kind):
        yield f"{path or 'the result'} was {json.dumps(frozen)}, and is {json.dumps(actual)}"


def label_of(line: str) -> str:
    match = LABELLED.fullmatch(line)
    return match[1] if match else ""


def differences(frozen: list[str], actual: list[str]) -> list[str]:
    """An object may gain fields, and text with `Label: value` lines may gain labels. Nothing else may change."""
    if parse(frozen) is not None and parse(actual) is not None:
        return list(value_differences(parse(frozen), parse(actual), ""))

    labels = {label_of(line) for line in frozen} | {""}
    if len(labels) > 1:
        actual = [line for line in actual if label_of(line) in labels]
    if len(frozen) == len(actual) and all(old in (new, f"{label_of(new)}: <string>")
                                          for old, new in zip(frozen, actual)):
        return []
    return [f"- {line}" for line in frozen] + [f"+ {line}" for line in actual]
