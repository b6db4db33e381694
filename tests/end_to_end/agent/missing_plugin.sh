#!/bin/sh
# missing_plugin.sh - a missing plugin is reported at once with its version, and what does not need it still works
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/inbox.sh"

mkdir -m 755 "$test_dir/plugins"
plugin=$test_dir/plugins/topology-idle.exec
installed=$MEMORIES_PLUGIN_PATH
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$installed
cat >"$plugin" <<'END'
#!/usr/bin/python3
import memories_plugin as host

@host.slot
def plan(request):
    bootstrap = {"services": [{"name": "idle", "command": ["sh", "-c", "echo waiting; exec sleep infinity"]}]}
    host.spec(nodes=[{"name": "node1", "role": "member", "data": ["%d"], "bootstrap": bootstrap}])

@host.slot
def status(request):
    return {"status": "running", "members": [{"name": "node1", "role": "member", "healthy": True}]}

schema = {"properties": {"word": {"type": "string", "writeOnly": True}}}
host.main({"summary": "a node that waits", "data_are_files": True, "schema": schema},
          version="3.1.4", licence="MIT", homepage="https://idle.example")
END
chmod 755 "$plugin"
cat >"$test_dir/one.yaml" <<END
topology: idle
provider: local
name: one
config:
  isolation: process
  word: hunter2
  backup: {every: 24h, to: $test_dir/backups, prove_every: false}
  notify: {webhook: "$inbox_url/one"}
END
expect 0 memories deploy "$test_dir/one.yaml"

remove_plugin() { mv "$plugin" "$test_dir/saved"; }
restore_plugin() { mv "$test_dir/saved" "$plugin"; }
need="needs the topology plugin \"idle\" 3.1.4 (recorded path $plugin, homepage https://idle.example)"

record_is_readable() {
    is_listed one unknown
    memories show one --json | finds '"status": *"unknown"'
    for command in show events releases export; do
        expect 0 memories $command one
        echo "$out$err" | lacks hunter2
    done
    echo "$out" >"$test_dir/exported.yaml"
}

echo "without the provider"
(
    export MEMORIES_PLUGIN_PATH="$test_dir/plugins"
    memories plugins --json | lacks '"local"' || skip_rest "the provider local is built in"
    record_is_readable
    for command in status logs stop delete; do
        expect 4 memories $command one
        contains "$err" 'needs the provider plugin "local"'
    done
)

echo "without the topology"
remove_plugin
record_is_readable
for command in status update plan heal start resume wait action; do
    expect 4 memories $command one
    contains "$err" "$need"
    echo "$err" | lacks -F idle.so
done
expect 1 memories wait one --for status=deleted --timeout 1
memories logs one | finds waiting
equal "$(memories exec one -- echo inside)" inside

echo "the agent reports it at its first pass"
status_warns() { memories status one | finds "incident since.*3\.1\.4"; }
MEMORIES_PLUGIN_PATH=$installed agent_start
wait_until 10 agent_has_logged "$need"
wait_until 10 grep -qsw plugins "$inbox/one"
restore_plugin
wait_until 10 status_warns
agent_stop

echo "it notices when the plugin returns, and when it is removed again"
has_backup() { memories status one --json | finds last_backup; }
is_reported() { [ "$(count_events one "$need")" -ge "$1" ]; }
remove_plugin
agent_clock 30
agent_start
restore_plugin
wait_until 20 events_say_over one "$need"
wait_until 20 has_backup
remove_plugin
wait_until 10 is_reported 3
restore_plugin
wait_until 10 is_reported 4
agent_stop
expect 0 memories update one "$test_dir/exported.yaml"
memories export one | finds 'isolation: process'

echo "stop and delete need only the provider"
remove_plugin
expect 0 memories stop one
is_listed one stopped
expect 0 memories delete one
equal "$(memories list --json)" "[]"
