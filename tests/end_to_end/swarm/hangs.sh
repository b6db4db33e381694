#!/bin/sh
# hangs.sh - the tasks of a swarm's gateways and server are halted in turn: the status names them, and they are replaced
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"
need_swarm
command -v haproxy >/dev/null || skip "haproxy is not installed"

echo '{topology: swarmed, provider: local, config: {network: {load_balancer: true},
    swarm: {manager_nodes: 1, worker_nodes: 1}, server: {replicas: 1}}}' >"$test_dir/swarm.yaml"
expect 0 memories deploy "$test_dir/swarm.yaml" --name swarm
id=$(id_of swarm)
meet_server
remember kept

descendants() {
    for child in $(pgrep -P "$1" || :); do
        echo "$child"
        descendants "$child"
    done
}
# halt NODE WORDS - the server whose command has these words
halt() {
    for pid in $(descendants "$(cut -d ' ' -f 1 "$MEMORIES_STATE_DIR/local/$id/nodes/$1/lock")"); do
        if tr '\0' ' ' <"/proc/$pid/cmdline" | finds -e "^/memories-server .*$2"; then
            kill -STOP "$pid"
            return
        fi
    done
    fail "$1 runs no server with $2"
}
# is_named TASK
is_named() {
    expect 0 memories status swarm
    contains "$out" "Status: degraded"
    contains "$out" "$1 is running but does not respond"
}
node_of() { pick "next(s['tasks'][0]['node'] for s in d if s['name'] == '$1')" "$(services)"; }

echo "the agent has the task of a gateway replaced, and restarts no node"
halt worker-1 --ingress
is_named "memories-gateway on worker-1"
agent_clock 60
agent_start
await_remark swarm "restarting memories-gateway on worker-1, which has not responded for"
wait_until 120 is_running
agent_stop
memories events swarm --json | lacks '"event":"restart"'

echo "heal does the same for the server"
for role in db api worker; do
    node=$(node_of "memories-$role")
    halt "$node" "--role $role"
    is_named "memories-$role on $node"
    expect 0 memories heal swarm
    contains "$err" "stopping the task of memories-$role on $node"
    wait_until 60 is_running
done
equal "$(ask_server "$server_url/v1/memories/kept")" 200
