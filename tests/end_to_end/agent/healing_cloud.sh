#!/bin/sh
# healing_cloud.sh [CLOUD] - on a simulated cloud whose machines run, the agent tells a node that fails from one that
# only this machine can't reach
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-aws}
# shellcheck disable=SC1090 # one of three
. "$srcdir/tests/end_to_end/lib/$cloud.sh"
. "$srcdir/tests/end_to_end/lib/agent.sh"
. "$srcdir/tests/end_to_end/lib/healing.sh"

command -v etcd >/dev/null || skip "etcd is not installed (apt-get install etcd-server)"
cloud_machines "$cloud"
"start_$cloud"

# output NODE NAME - of the node's machine
output() {
    memories show "$id" --json | python3 -c 'import json, sys
print(next(r["outputs"][sys.argv[2]] for r in json.load(sys.stdin)["resources"]
           if r.get("node") == sys.argv[1] and "private_address" in r["outputs"]))' "$@"
}
# cut_off HOOK ADDRESS - in the test's own network. output: from this machine; forward: from the other nodes.
cut_off() {
    nft "add table ip cuts; add chain ip cuts $1 { type filter hook $1 priority -10; }; add rule ip cuts $1 ip daddr $2 drop"
    [ "$1" = output ] || nft "add rule ip cuts $1 ip saddr $2 drop"
}
mend() { nft delete table ip cuts; }
remove_machine() {
    case $cloud in
    aws) cloud_steer terminate "[\"$(output "$1" instance_id)\"]" ;;
    gcp) cloud_steer remove "$(cloud_ask "json.dumps([one['name'] for one in state['instances'] if '$1' in one['name']])")" ;;
    azure) cloud_steer remove "$(cloud_ask "json.dumps([one['name'] for one in state['virtualMachines'] if '$1' in one['name']])")" ;;
    esac
}
case $cloud in
aws) creation=RunInstances ;;
gcp) creation=instances.insert ;;
azure) creation=virtualMachines.createOrUpdate ;;
esac
acts() { echo "$(count_commands "$id" restart) restarts, $(count_commands "$id" heal) replacements"; }

# shellcheck disable=SC2154 # start_CLOUD has set them
echo "{topology: consensus, provider: $cloud_name, config: {region: $cloud_region, consensus: {min_nodes: 3}}}" \
    >"$test_dir/three.yaml"
expect 0 memories deploy --name three "$test_dir/three.yaml"
id=$(id_of three)
write_key three
second=$(output node2 private_address)
agent_clock 60
agent_start

# ---- This machine is cut off: from one node, then from all ----

cut_off output "$second"
await_remark three "the other cluster members report no problem"
cut_off output 10.0.0.0/8
await_remark three "the agent's machine may have lost its connection"
mend
await_no_history "$id"
equal "$(acts)" "0 restarts, 0 replacements"

# ---- A node is cut off from everybody ----

before=$(output node2 instance_id)
cut_off forward "$second"
cut_off output "$second"
await_remark three "restarting node2, which has been silent for"
await_remark three "replacing node2, which has been silent for"
mend
await_done "$id" replacing
await_healthy 3 three
different "$(output node2 instance_id)" "$before" "node2 has the same machine as before"
equal "$(acts)" "1 restarts, 1 replacements"

# ---- A machine is gone, and at first the account has no room for another ----

cloud_steer faults '[{"action": "'$creation'", "kind": "refuse", "why": "quota", "count": 0}]'
remove_machine node3
await_remark three "replacing node3, which has been lost for"
wait_until 120 agent_has_logged "the next attempt is in"
is_missed() { memories status three | finds "node3 has not been created"; }
wait_until 60 is_missed
cloud_steer faults '[]'
await_done "$id" "continuing a failed node replacement"
await_healthy 3 three
equal "$(count_commands three heal)" 2
wait_until 30 has_key three

agent_stop
gone three
