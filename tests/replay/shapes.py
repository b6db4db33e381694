"""Where the replies in two reports differ in their members and types."""

import collections

import report as reports

TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "number", float: "number"}


def add(shape, value, path):
    """An empty text has no type: XML writes an empty list so."""
    shape.setdefault(path, set()).update([] if value in (None, "") else [TYPES[type(value)]])
    if isinstance(value, list):
        for element in value:
            add(shape, element, (*path, "[]"))
    elif isinstance(value, dict):
        is_map = path and path[-1].lower().endswith(("tags", "labels"))
        for name, member in value.items():
            add(shape, member, (*path, "*" if is_map or "/" in name else name))


def shapes_of(report):
    """{call and outcome: {path: types}}"""
    shapes = collections.defaultdict(dict)
    for exchange in reports.exchanges(report):
        refusal = reports.refusal(exchange)
        add(shapes[exchange.forms[0][0] + (f" ({refusal[0]})" if refusal else "")], exchange.reply, ())
    return shapes


def only_in(one, other):
    """The members that the other lacks although it has the object around them: {path of that: names}."""
    found = collections.defaultdict(list)
    for path in sorted(one.keys() - other.keys()):
        if "object" in other.get(path[:-1], ()) and path[-1] not in ("*", "[]"):
            found[path[:-1]].append(path[-1])
    return found


def written(path):
    return ".".join(path).replace(".[]", "[]") or "the reply"


def differences(real, simulated):
    for path in sorted(real.keys() & simulated.keys()):
        if simulated[path] and real[path] - simulated[path]:
            here, there = (" or ".join(sorted(shape[path])) for shape in (real, simulated))
            yield f"{written(path)} is {here}, in the simulator {there}"
    for who, members in (("simulator", only_in(simulated, real)), ("report", only_in(real, simulated))):
        for path, names in members.items():
            yield f"only the {who} has in {written(path)}: {', '.join(names)}"


def lines(report, simulated_report):
    real, simulated = shapes_of(report), shapes_of(simulated_report)
    found = {call: list(differences(real[call], simulated[call])) for call in real if call in simulated}
    for call in sorted(real):
        for difference in found.get(call, ["not compared: the simulator's trial has no such reply"]):
            yield f"{call}: {difference}"
    yield f"{len(found)} kinds of replies compared, {sum(map(bool, found.values()))} differ"
