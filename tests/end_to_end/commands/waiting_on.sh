#!/bin/sh
# waiting_on.sh - a wait ends at a halted program on the nodes of "waiting_on", whatever its message says
. "${srcdir:-.}/tests/env.sh"
cd "$test_dir" || exit 1
mkdir plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH

cat >plugins/topology-waiting.exec <<'END'
#!/usr/bin/python3
import memories_plugin as host

ANSWERS = {
    "field": {"message": "a reworded message", "waiting_on": ["node1"]},
    "other": {"message": "node1 is not needed", "waiting_on": []},
    "older": {"message": "waiting for node1"},
}


@host.slot
def plan(request):
    service = {"name": "idle", "command": ["sh", "-c", "echo $$ >%d/pid; exec sleep infinity"]}
    host.spec(nodes=[{"name": "node1", "role": "worker", "bootstrap": {"services": [service]}}])


@host.slot
def act(request):
    # The core looks for a cause after 20 s.
    had_time = bool(request.get("progress"))
    progress = {"progress": {"is_late": True}} if request["waiting_ms"] > 20000 else {}
    return {"done": had_time, "poll_after_ms": 7000, **progress, **ANSWERS[request["action"]]}


actions = {name: {"summary": "waits", "changes": False} for name in ANSWERS}
host.main({"summary": "actions that wait", "actions": actions}, version="1.0.0", licence="MIT")
END
chmod +x plugins/topology-waiting.exec

echo '{topology: waiting, provider: local, config: {isolation: process}}' >one.yaml
expect 0 memories deploy one.yaml --name one
wait_until 20 memories exec one -- test -s pid
expect 0 memories exec one -- sh -c 'kill -STOP "$(cat pid)"'

for action in field older; do
    expect 1 memories action one $action
    contains "$err" "idle on node1 is suspended by a signal"
done
expect 0 memories action one other

expect 0 memories exec one -- sh -c 'kill -CONT "$(cat pid)"'
expect 0 memories delete one
