#!/bin/sh
# killed_restart.sh - the agent completes a restart that it was killed in before it had switched the node off
#
# The watchdog then leaves the deployment "starting", and resuming that fails on the halted node.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"

echo '{topology: consensus, provider: local, config: {isolation: process, healing: {after: 3m}}}' >"$test_dir/cluster.yaml"
expect 0 memories deploy --name cluster "$test_dir/cluster.yaml"
halt_node "$(id_of cluster)" node1

# The agent waits for the shell that guards the restart. This one kills it, and runs the watchdog.
mkdir "$test_dir/bin"
cat >"$test_dir/bin/sh" <<'END'
#!/bin/sh
case ${4:-} in */memories-watchdog) kill -KILL $PPID && shift 3 && exec "$@" ;; esac
exec /bin/sh "$@"
END
chmod +x "$test_dir/bin/sh"
agent_clock 120
agent_env=PATH=$test_dir/bin:$PATH
agent_start
wait_until 90 is_listed cluster starting
expect 137 wait "$agent_pid"

agent_env=
agent_start
wait_until 120 agent_has_logged "the agent failed while resuming"
agent_has_logged "resuming the agent's change" || fail "the agent takes the work of its watchdog for that of a person"
wait_until 90 agent_has_logged "done: restarting node1"
wait_until 60 agent_has_logged "done: completing the healing"
is_listed cluster running || fail "not running: $(memories list)"
wait_until 30 events_say_over cluster "the agent failed while resuming"
agent_stop
