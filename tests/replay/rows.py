"""Which rows of evidence.toml the cloud has accepted or refused in a trial."""

import collections
import os
import tomllib
import urllib.parse

import report as reports


def late_refusals(report, exchanges):
    """{index of a call: (code, message)} where the operation that it has begun has failed."""
    begun, refusals = {}, {}
    for exchange in exchanges:
        call, refusal = report["calls"][exchange.index], reports.refusal(exchange)
        polled = call["action"].partition(" ")[2].removesuffix("/wait")
        if polled in begun and refusal and exchange.status < 400:
            refusals[begun[polled]] = refusal
        links = [call.get("headers", {}).get(name) for name in ("azure-asyncoperation", "location")]
        if isinstance(exchange.reply, dict) and "operationType" in exchange.reply:
            links.append(exchange.reply.get("selfLink"))
        for link in filter(None, links):
            begun.setdefault(urllib.parse.urlsplit(link).path, exchange.index)
    return refusals


def fits(row, call, parameters):
    always = set(row["parameters"])
    return row["call"] == call and always <= set(parameters) <= always | set(row.get("optional", []))


def lines(report):
    with open(os.path.join(reports.SIMULATORS, report["provider"], "evidence.toml"), "rb") as file:
        rows = [{**row, "accepted": 0, "refusals": {}} for row in tomllib.load(file)["request"]]
    exchanges = list(reports.exchanges(report))
    late, unlisted = late_refusals(report, exchanges), set()
    for exchange in exchanges:
        refusal = reports.refusal(exchange) or late.get(exchange.index)
        for call, parameters in exchange.forms:
            fitting = [row for row in rows if fits(row, call, parameters)]
            if not fitting:
                unlisted.add(f"no row: {call} [{', '.join(sorted(parameters))}]")
            for row in fitting:
                if refusal:
                    row["refusals"].setdefault(refusal[0], []).append(refusal[1])
                else:
                    row["accepted"] += 1
    counts = collections.Counter()
    for row in rows:
        verdict = "accepted" if row["accepted"] else "refused" if row["refusals"] else "not reached"
        counts[verdict] += 1
        times = f" ({row['accepted']}x)" if row["accepted"] else ""
        yield f"{verdict}: {row['call']} [{', '.join(row['parameters'])}]{times}"
        for code, messages in row["refusals"].items():
            yield f"    {code} ({len(messages)}x): {messages[0]}"
    yield from sorted(unlisted)
    yield f"{len(rows)} rows: " + ", ".join(f"{counts[one]} {one}" for one in ("accepted", "refused", "not reached"))
