#!/usr/bin/python3
"""A topology for waits.sh: a primary and a standby. Files in the directory `moods` make its slots slow or stuck."""
import time
from pathlib import Path

import memories_plugin as host

NAMES, PRIMARY = ["node1", "node2"], "node2"
MOODS = Path(__file__).parent / "moods"


def has(mood):
    return (MOODS / mood).exists()


@host.slot
def plan(request):
    while has("plan-hangs"):
        time.sleep(1)
    bootstrap = {"services": [{"name": "idle", "command": ["sleep", "infinity"]}]}
    nodes = [{"name": name, "role": "member", "data": ["%d/rows"], "bootstrap": bootstrap} for name in NAMES]
    host.spec(nodes=nodes, tokens=["password", "spare"], rotation={"password": "spare"})


@host.slot
def converge(request):
    if has("awaits-primary"):
        (MOODS / "is-waiting").touch()
        return {"done": False, "message": "no leader", "waiting_on": [PRIMARY], "poll_after_ms": 2000}
    if has("emptied") and not request["data"]["rows"].get("lost"):
        return {"done": False, "message": "no leader", "poll_after_ms": 2000}
    if has("slow"):
        time.sleep(2)
    return {"done": True}


@host.slot
def status(request):
    copies = [{"node": name, "lineage": "5f0c", "revision": 7, "current": name == PRIMARY} for name in NAMES]
    if has("emptied"):
        copies = [{"node": name, "lineage": None} for name in NAMES]
    members = [{"name": name, "role": "member", "healthy": True} for name in NAMES]
    return {"status": "running", "members": members, "data": {"rows": {"copies": copies}}}


@host.slot
def backup(request):
    return {"read": {"node": PRIMARY, "script": "echo rows"}}


@host.slot
def restore(request):
    raise host.Failure("unsupported", "the test restores nothing")


host.main({"summary": "a primary and a standby", "tells_data": True}, version="1.0.0", licence="MIT")
