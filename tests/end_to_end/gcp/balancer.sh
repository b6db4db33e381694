#!/bin/sh
# balancer.sh - the objects of a load balancer at Google's, through the changes of a deployment; nothing runs on its nodes
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"

cloud_alone
start_gcp
export MEMORIES_CONSISTENT_AFTER_S=1

cloud_words=$cloud_words'
changes = sorted(call for call in calls if not call.partition(".")[2].startswith(("get", "list", "aggregatedList")))
rules = sorted((rule["IPAddress"], *rule["ports"]) for rule in state.get("forwardingRules", []))
members = sorted(one["name"].rpartition("-")[2] for one in state.get("networkEndpoints", []))
backends = sorted(one["group"].split("/")[-3] for service in state.get("backendServices", []) for one in service["backends"])'

# shop NAME BALANCER [KEYS]
shop() {
    printf '{topology: standalone, provider: gcp, config: {region: us-west1, %s workload: {command: [sleep, infinity], ports: [80]},
        network: {load_balancer: %s}}}' "${3:-}" "$2" >"$test_dir/$1.yaml"
}
# act COMMAND ARGUMENT…: on the deployment $id; only its calls count afterwards
act() {
    cloud_forget
    command=$1
    shift
    expect 0 "$cloud_program" "$command" "$id" --no-wait "$@"
}
# replace SETTING: an update that replaces the node leaves that to the background, of which this program has none
replace() {
    act update --allow-data-loss --set "$1"
    act resume
}
deploy() {
    cloud_deploy 0 "$@"
    id=$(identity)
}
# outputs_have KEY TEXT
outputs_have() {
    expect 0 memories show "$id" --json
    contains "$(printf %s "$out" | python3 -c 'import json, sys
print(next(one["outputs"] for one in json.load(sys.stdin)["resources"] if one["key"] == sys.argv[1]))' "$1")" "$2"
}
# record_again FILE: the record is lost, but not the certificates by which the node gets its gateway
record_again() {
    former=$MEMORIES_STATE_DIR
    forget_everything
    mkdir -m 700 "$MEMORIES_STATE_DIR"
    cp -a "$former/secrets" "$MEMORIES_STATE_DIR"
    expect 0 memories recover "$id" "$1"
}
# recovers NAME: all of it is found, and nothing is left to do
recovers() {
    record_again "$test_dir/$1.yaml"
    nothing_differs
    act update "$test_dir/$1.yaml"
    cloud_is changes '[]'
}

# ---- Turned on, changed, and turned off ----

shop shop false
deploy shop
cloud_is 'sorted(state)' "['disks', 'firewalls', 'instances', 'networks', 'subnetworks']"
cloud_steer settings '{"balancer_lag_ms": 3600000}'
act update --set network.load_balancer=true
address=$(cloud_ask 'state["addresses"][0]["address"]')
cloud_is 'rules, members' "([('$address', '80')], ['node1'])"
outputs_have balancer "'address': '$address'"
outputs_have member/node1 "'health': 'initial'"
cloud_steer settings '{"balancer_lag_ms": 0}'

# The node does not restart for a port, unless the gateway's is an unusual one.
act update --set 'network.load_balancer={ports: [80, {port: 443, to: 80}]}'
cloud_is changes "['firewalls.insert', 'forwardingRules.insert']"
act update --set 'network.load_balancer={ports: [{port: 443, to: 80}]}'
cloud_is changes "['firewalls.delete', 'forwardingRules.delete']"
act update --set 'network.load_balancer={ports: [80, {port: 10080, to: 80}]}'
cloud_is rules "[('$address', '10080'), ('$address', '80')]"
cloud_shows 'redirect 10080 20081' || fail "the node is not told of the exception"
# At a later boot the gateway does not wait for the bootstrap's script, but only for cloud-init's bootcmd.
contains "$(cloud_ask 'user_data(state["instances"][0])["bootcmd"][-1][2]')" 'redirect 10080 20081'

act update --set 'network.load_balancer={internal: true}'
cloud_is 'rules, members, [one["addressType"] for one in state["addresses"]]' "([('10.0.63.253', '80')], ['node1'], ['INTERNAL'])"
act update --set network.load_balancer=false
cloud_is 'sorted(state)' "['disks', 'firewalls', 'instances', 'networks', 'subnetworks']"
cloud_is 'any("35.191.0.0/16" in one["sourceRanges"] for one in state["firewalls"])' False
cloud_gone "$id"

# ---- A private node that is stopped, lost, and moved ----

shop moving true 'zone: us-west1-a,'
sed -i 's/network: {/&public_ip: false, /' "$test_dir/moving.yaml"
deploy moving
rules=$(cloud_ask rules)
outputs_have member/node1 "'health': 'healthy'"
cloud_steer faults '[{"action": "regionBackendServices.getHealth", "kind": "refuse", "why": "permission", "count": 0}]'
outputs_have member/node1 "'health': 'unknown'"
contains "$out" compute.regionBackendServices.get
cloud_steer faults '[]'
expect 0 memories stop "$id"
outputs_have member/node1 "'health': 'unhealthy'"
record_again "$test_dir/moving.yaml"
nothing_differs
act start
cloud_is changes "['instances.start']"

cloud_steer remove "$(cloud_ask 'json.dumps([one["name"] for one in state["instances"]])')"
act resume --allow-data-loss
cloud_is '[call for call in changes if not call.startswith("instances")], members' "(['networkEndpointGroups.attachNetworkEndpoints'], ['node1'])"
replace zone=us-west1-b
cloud_is 'backends, state["networkEndpoints"][0]["group"].split("/")[-3]' "(['us-west1-a', 'us-west1-b'], 'us-west1-b')"
cloud_is rules "$rules"

# In another network everything is new but the address.
replace network.vpc_name=other
cloud_is 'rules, members' "($rules, ['node1'])"
sed -i 's/us-west1-a/us-west1-b/; s/network: {/&vpc_name: other, /' "$test_dir/moving.yaml"
recovers moving

# ---- In a subnet of others, at a private address that nobody has ----

host=$id host_state=$MEMORIES_STATE_DIR
subnet=$(cloud_ask 'state["subnetworks"][0]["selfLink"].partition("/v1/")[2]')
cloud_request -o /dev/null -H 'Authorization: Bearer simulated-token' "$cloud_url/compute/v1/${subnet%/subnetworks/*}/addresses" \
    -d "{\"name\": \"taken\", \"addressType\": \"INTERNAL\", \"subnetwork\": \"$subnet\", \"address\": \"10.0.63.252\"}"
shop guest '{internal: true, ports: [80, {port: 81, to: 80}]}' "subnetwork: $subnet,"
deploy guest
cloud_is 'rules[:2]' "[('10.0.63.251', '80'), ('10.0.63.251', '81')]"
recovers guest
shop outside true "subnetwork: $subnet,"
record_again "$test_dir/outside.yaml"
contains "$err" "balancer: internal differs from the configuration"
expect 0 memories delete "$id"
cloud_steer remove '["taken"]'
MEMORIES_STATE_DIR=$host_state
cloud_gone "$host"

# ---- A zone without room: the member goes to another one, which gets a group ----

shop crowded true
sed -i 's/infinity/"%a"/' "$test_dir/crowded.yaml" # so memories chooses the node's address and zone
cloud_steer settings '{"exhausted": ["us-west1-a"]}'
deploy crowded
cloud_is 'backends, state["networkEndpoints"][0]["group"].split("/")[-3]' "(['us-west1-a', 'us-west1-b'], 'us-west1-b')"
cloud_steer settings '{"exhausted": []}'
# An endpoint that is listed, although Google does not find its instance, holds up nothing.
cloud_steer faults '[{"action": "networkEndpointGroups.detachNetworkEndpoints", "kind": "error", "code": "notFound", "status": 404, "count": 0}]'
cloud_forget
cloud_gone "$id"
cloud_is 'calls.count("networkEndpointGroups.detachNetworkEndpoints")' 1
cloud_steer faults '[]'

# ---- What is refused before anything is made ----

shop many "{internal: true, ports: [$(seq -f '{port: %g, to: 80}' -s , 80 90)]}"
cloud_deploy 3 many
contains "$err" "supports at most 10 ports, but 11"
cloud_steer settings '{"quotas": {"EXTERNAL_NETWORK_LB_FORWARDING_RULES": 0}}'
cloud_deploy 1 moving
contains "$err" EXTERNAL_NETWORK_LB_FORWARDING_RULES
cloud_is changes '[]'
cloud_steer settings '{"quotas": {}}'

# ---- A swarm: one request attaches the members of a group, whose zone Google has chosen ----

printf '{topology: swarmed, provider: gcp, config: {region: us-west1, swarm: {manager_nodes: 3, worker_nodes: 40},
    services: [{name: web, image: nginx, ports: [{published: 80}]}], network: {load_balancer: true}}}' >"$test_dir/swarm.yaml"
cloud_steer settings '{"page_max": 5}'
deploy swarm
cloud_is 'len(members), len(backends), changes.count("networkEndpointGroups.attachNetworkEndpoints")' '(23, 6, 6)'
! cloud_shows DNAT || fail "a swarm's nodes redirect"
cloud_forget
expect 0 memories show "$id"
cloud_is 'calls.count("regionBackendServices.getHealth"), [call for call in calls if call.startswith("networkEndpoint")]' '(6, [])'
recovers swarm
cloud_gone "$id"
equal "$(cat "$test_dir/gcp.log")" ""
