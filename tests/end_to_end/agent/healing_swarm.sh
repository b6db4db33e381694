#!/bin/sh
# healing_swarm.sh - the agent heals a swarm of real Docker Engines, but gives up no volume
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"
need_swarm

cat >"$test_dir/swarm.yaml" <<'END'
topology: swarmed
provider: local
config:
  defaults: "1.2"
  swarm: {manager_nodes: 1, worker_nodes: 2}
  services:
    - {name: store, image: memories-server, replicas: 1, volumes: [{name: kept, path: /kept}], placement: {node: worker-1}}
END
expect 0 memories deploy "$test_dir/swarm.yaml" --name swarm
id=$(id_of swarm)

agent_clock 60

lose worker-2
agent_start
await_remark swarm "replacing worker-2, which has been lost for"
await_done "$id" replacing
wait_until 60 is_running

kill -STOP "$(engine_pid manager-1)"
await_remark swarm "restarting manager-1, which has been halted for"
await_healed swarm
agent_stop

# The volume counts also when Docker has given up the task that had it.
lose worker-1
is_given_up() {
    holds 'not any(t["DesiredState"] == "running" and t.get("NodeID") for t in d)' engine manager-1 /tasks
}
# shellcheck disable=SC2034 # for `engine`
secrets=$MEMORIES_STATE_DIR/secrets/$id
wait_until 90 is_given_up
agent_start
await_remark swarm "replace the node with: memories heal $id --node worker-1"
equal "$(count_commands swarm heal)" 1
agent_stop

# Nor does a person's `heal` that names no node.
expect 1 memories heal swarm
contains "$err" "the volume kept is on this node only"
expect 0 memories heal swarm --allow-data-loss
