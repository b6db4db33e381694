#!/usr/bin/python3
"""A topology whose nodes wait. plugin_versions.sh replaces the constants to make other versions of it."""

import pathlib

import memories_plugin as host

VERSION = "2.0.0"
KEY = "members"
COUNT = 3
PREFIX = "node"
PEERS = "peers"
FORMAT = VERSION + pathlib.Path(__file__).with_name("suffix").read_text()


@host.slot
def plan(request):
    count = request["config"].get(KEY, COUNT)
    names = [f"{PREFIX}{number + 1}" for number in range(count)]
    bootstrap = {
        "files": [{"path": "%c/settings", "content": f"format={FORMAT}\nname=%n\n{PEERS}={','.join(names)}\n"}],
        "services": [{"name": "idle", "command": ["sh", "-c", "cp %c/settings %d/settings; exec sleep infinity"]}],
    }
    host.spec(
        nodes=[{"name": name, "role": "worker", "bootstrap": bootstrap} for name in names],
        scaling={"groups": {"worker": {"config": KEY, "count": count}}},
    )


@host.slot
def release(request):
    return {"done": True, "released": request["leaving"]}


schema = {"properties": {KEY: {"type": "integer"}, "defaults": {"type": "object"}}}
host.main({"summary": "nodes that wait", "schema": schema}, version=VERSION, licence="MIT")
