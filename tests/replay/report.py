"""Reads the report of a trial (docs/internals/trial-report.md), and names its calls as the cloud's simulator does."""

import collections
import importlib
import json
import os
import re
import sys
import urllib.parse

SIMULATORS = os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "simulators")

# forms: [(call, parameters)] as in evidence.toml, its own first.
Exchange = collections.namedtuple("Exchange", "index forms status reply")


def load(path):
    """With what an entry shares with an earlier one put back."""
    with open(path, encoding="utf-8") as file:
        report = json.load(file)
    if not isinstance(report, dict) or report.get("provider") not in FORMS or not report.get("calls"):
        raise ValueError(f"{path} is not the report of a trial with calls to one of {', '.join(FORMS)}")
    for entries, member in ((report["calls"], "reply"), (report["slots"], "request")):
        for index, entry in enumerate(entries):
            entry["index"] = index
            if f"same_{member}_as" in entry:
                entry[member] = entries[entry[f"same_{member}_as"]][member]
    return report


def simulator_of(provider):
    """The simulators' modules have the same names, so a process can use only one cloud's."""
    sys.path.insert(0, os.path.join(SIMULATORS, provider))
    return importlib.import_module("simulator")


def leaves(value, path=()):
    """(path, value) of all that is not an object or array."""
    if not isinstance(value, (dict, list)):
        yield path, value
        return
    for key, inner in value.items() if isinstance(value, dict) else enumerate(value):
        yield from leaves(inner, (*path, key))


def request_line(call):
    method, _, path = call["action"].partition(" ")
    return method, urllib.parse.quote(path) + "?" + urllib.parse.urlencode(call.get("parameters", {}), doseq=True)


def aws_forms(simulator, call):
    target, _, action = call["action"].rpartition(".")
    parameters = call["body"] if target else simulator.wire.parse_form(urllib.parse.urlencode(call["parameters"]))
    service = simulator.TARGETS.get(target) if target else simulator.VERSIONS.get(parameters.pop("Version"))
    return [(f"{service} {action}", simulator.forms.of(parameters))]


def gcp_forms(simulator, call):
    route = simulator.routes.read(*request_line(call))
    if not route:
        return [("batch" if isinstance(call.get("body"), list) else call["action"], [])]
    route.body = call.get("body", {})
    return [(route.action, simulator.wire.form_of(route))]


def azure_forms(simulator, call):
    method, url = request_line(call)
    # Each service of Azure has its own path for operations, and Log Analytics its own host.
    if re.search(r"/\w*operation(s|results|statuses)/[^/]+$", call["action"], re.IGNORECASE):
        return [("operation", [])]
    route = simulator.routes.Call(method, re.sub("^/v1/", "/logs/v1/", url))
    route.body = call.get("body", {})
    return simulator.forms.of(route)


FORMS = {"aws": aws_forms, "azure": azure_forms, "gcp": gcp_forms}


def exchanges(report):
    """The calls that were answered, and each part of a batch."""
    simulator, forms_of = simulator_of(report["provider"]), FORMS[report["provider"]]
    for call in report["calls"]:
        if not call["status"] or call.get("omitted") == "credentials":
            continue
        parts = {part["part"]: part for part in call.get("reply", [])} if call.get("format") == "multipart" else {}
        yield Exchange(call["index"], forms_of(simulator, call), call["status"], None if parts else call.get("reply"))
        for asked in call["body"] if parts else []:
            if part := parts.get(asked["part"]):
                path, _, query = asked["path"].partition("?")
                inner = {"action": f"{asked['method']} {path}", "parameters": urllib.parse.parse_qs(query)}
                yield Exchange(call["index"], forms_of(simulator, inner), part["status"], part.get("body"))


def refusal(exchange):
    """(code, message) of an error, also of one that an operation has ended with; or None."""
    error = exchange.reply.get("error") if isinstance(exchange.reply, dict) else None
    if exchange.status < 400 and not error:
        return None
    texts = {str(path[-1]).lower(): value for path, value in leaves(exchange.reply) if path and isinstance(value, str)}
    code = next(filter(None, map(texts.get, ("code", "__type", "reason", "status"))), f"HTTP {exchange.status}")
    return code.rpartition("#")[2], texts.get("message", "")
