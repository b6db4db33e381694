#!/bin/sh
# standby_plugin.sh - an agent that stands by reports a missing plugin before it has to take over
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
cd "$test_dir"
mkdir -m 755 plugins
: >plugins/suffix
install_topology() { install -m 755 "$srcdir/tests/end_to_end/commands/topology_idle.py" plugins/topology-idle.exec; }
install_topology
install -m 755 "$srcdir/examples/plugins/provider-sheet.exec" plugins
MEMORIES_PLUGIN_PATH=$test_dir/plugins:$MEMORIES_PLUGIN_PATH

export MEMORIES_STATE="$test_dir/team" MEMORIES_STATE_PASSPHRASE="the team's passphrase"
expect 0 memories state init "$MEMORIES_STATE"
echo '{topology: idle, provider: sheet, name: one, config: {members: 1}}' >one.yaml
expect 0 memories deploy one.yaml

echo "the first agent's claim outlasts that agent"
need='needs the topology plugin "idle" 2.0.0'
rm plugins/topology-idle.exec
agent_start
wait_until 20 agent_has_logged "$need"
agent_stop

echo "the second one reports the plugin, and its return"
MEMORIES_STATE_DIR=$test_dir/second
agent_log=$test_dir/second.log
agent_clock 30
agent_start
wait_until 20 agent_has_logged "standing by"
wait_until 20 agent_has_logged "$need"

install_topology
wait_until 20 agent_has_logged "over after"
agent_stop
lacks "taking over" <"$agent_log"
