#!/bin/sh
# scaling.sh - the agent lets the number of nodes follow the load, and says what keeps it from that
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"

# deploy NAME LOAD KEYS - the load is that of node1, and no other is measured
deploy() {
    echo "{topology: fake, provider: fake, config: {fake: {load: {node1: $2}}, healing: false, $3,
        scaling: {target_cpu_utilization: 50, scale_up_cooldown: 86400, scale_down_cooldown: 0}}}" >"$test_dir/$1.yaml"
    expect 0 memories deploy "$test_dir/$1.yaml" --name "$1"
}
has_nodes() {
    expect 0 memories status "$1" --json
    case $out in *'"holder"'*) return 1 ;; esac
    [ "$(printf '%s' "$out" | grep -o '"healthy":true' | wc -l)" = "$2" ]
}

deploy one 80 'fake_nodes: 2'
deploy stuck 10 'fake_nodes: 2, fake_nodes_max: 3, fake_release_refused: true'
deploy sick 80 'fake_nodes: 2, fake_nodes_max: 3, fake_result: {members: [{name: node1, role: member, healthy: false}]}'
agent_clock 600
agent_start

echo "what keeps the library from deciding is told"
wait_until 20 events_have one "the deployment has no maximum number of nodes"

echo "a person's change begins the cooldown too"
expect 0 memories update one --set fake_nodes=3 --set fake_nodes_max=8
wait_until 20 events_say_over one "the deployment has no maximum number of nodes" # so the agent has had a decision
expect 0 memories update one --set scaling.scale_up_cooldown=0
wait_until 20 events_have one "the load is 80.0 % and the autoscaling target is 50 %, but the configuration allows no more than the current 8"
has_nodes one 8 || fail "not 8 nodes: $out"
equal "$(memories events one | grep -o -e 'scale_up_cooldown' -e 'scaling the .*' | uniq)" "scale_up_cooldown
scaling the member nodes from 3 to 5, because the load is 80.0 % and the autoscaling target is 50 %
scaling the member nodes from 5 to 8, because the load is 80.0 % and the autoscaling target is 50 %"

echo "nodes that can't leave are asked at growing intervals, which hold up none that are needed"
wait_until 20 events_have stuck "the next attempt is in 8m"
contains "$(memories events stuck)" "refused: they can't go"
if agent_has_logged "the agent failed while"; then fail "a refusal is told as a failure"; fi
has_nodes stuck 2 || fail "not 2 nodes: $out"
agent_stop
unset MEMORIES_AGENT_CLOCK
expect 0 memories update stuck --set fake.load.node1=99
# The pause has just begun.
sed -i "s/\"attempted_ms\":[0-9]*/\"attempted_ms\":$(date +%s)000/" "$MEMORIES_STATE_DIR"/agent/deployments/*/health.json
agent_start
wait_until 20 has_nodes stuck 3
agent_stop

echo "the load goes"
agent_clock 600
agent_start
expect 0 memories update one --set fake.load.node1=5
wait_until 20 has_nodes one 1

echo "nothing changes beside a node that has failed, and that is said once"
equal "$(count_events sick "the deployment is not scaled until all of its nodes are healthy")" 1
equal "$(count_events sick "scaling the")" 0
equal "$(count_events one "allows no more")" 1
agent_stop
