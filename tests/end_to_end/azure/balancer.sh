#!/bin/sh
# balancer.sh - a load balancer on Azure, without machines: what is created, and what changes, losses and `recover` do to it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"
. "$srcdir/tests/end_to_end/lib/cloud_recover.sh"
. "$srcdir/tests/end_to_end/lib/cloud_role.sh"

cloud_alone
start_azure
export MEMORIES_CONSISTENT_AFTER_S=1
changes='[call for call in calls if call.endswith(("createOrUpdate", "update", "delete"))]'
cloud_words=$cloud_words'
lb = state.get("loadBalancers", [{}])[0].get("properties")
if lb:
    frontend = lb["frontendIPConfigurations"][0]
    rules = sorted((one["properties"]["frontendPort"], one["properties"]["backendPort"]) for one in lb["loadBalancingRules"])
    pool = {one["name"]: one["properties"]["ipAddress"]
            for one in lb["backendAddressPools"][0]["properties"]["loadBalancerBackendAddresses"]}
    nodes = {one["name"].rpartition("-interface")[0]: one["properties"]["ipConfigurations"][0]["properties"]["privateIPAddress"]
             for one in state["networkInterfaces"]}
    members = sorted(name for name, address in pool.items() if any(node.endswith(name) and nodes[node] == address for node in nodes))
probes = [one["properties"] for group in state.get("networkSecurityGroups", []) for one in group["properties"]["securityRules"]
          if one["properties"].get("sourceAddressPrefix") == "AzureLoadBalancer"]'

# swarm NAME WORKERS NETWORK [KEYS]
swarm() {
    printf '{topology: swarmed, provider: azure, config: {region: westeurope, swarm: {manager_nodes: 1, worker_nodes: %s},
        services: [{name: web, image: nginx, ports: [{published: 80, target: 80}]}], network: {%s}, %s}}' "$2" "$3" "${4:-}" >"$test_dir/$1.yaml"
}
address() {
    expect 0 memories show "$1" --json
    printf %s "$out" | python3 -c 'import json, sys
print(*(one["outputs"]["address"] for one in json.load(sys.stdin)["resources"] if one["key"] == "balancer"))'
}
has_members() { cloud_is 'members, len(pool)' "($1, $2)"; }
both="['manager-1', 'worker-1']" all="['manager-1', 'worker-1', 'worker-2', 'worker-3']"

# The calls don't grow with the nodes.
swarm many 24 'load_balancer: {drain_s: 0}'
cloud_count many "$test_dir/many.yaml" 44 7

# It is turned on later. The probes get in before the rule that shuts out the rest of the network.
swarm web 1 ''
cloud_deploy 0 web
cloud_is 'lb, probes, [call for call in calls if "Balancer" in call]' '(None, [], [])'
swarm web 1 'load_balancer: {drain_s: 0}'
change web
has_members "$both" 2
cloud_is 'rules, [(one["access"], one["destinationPortRange"], one["priority"]) for one in probes]' "([(80, 80)], [('Allow', '8436', 4095)])"
public=$(address web)
cloud_is '[one["properties"]["ipAddress"] for one in state["publicIPAddresses"] if one["id"] == frontend["properties"]["publicIPAddress"]["id"]]' "['$public']"

# Other ports: one request, and no member leaves the pool for it.
swarm web 1 'load_balancer: {drain_s: 0, ports: [80, {port: 81, to: 80}]}'
cloud_forget
change web
cloud_is "rules, sorted($changes)" "([(80, 80), (81, 81)], ['loadBalancers.createOrUpdate', 'networkSecurityGroups.createOrUpdate'])"
expect 3 memories plan "$test_dir/web.yaml" --set 'config.network.load_balancer.ports=[{port: 65535, to: 80}]'
contains "$err" "an Azure load balancer supports only ports up to 65534"

# Another change comes first, or Azure gives one up: it is sent again.
cloud_steer faults '[{"action": "backendAddressPools.createOrUpdate", "kind": "refuse", "code": "PreconditionFailed", "status": 412},
    {"action": "backendAddressPools.createOrUpdate", "kind": "fail", "code": "CanceledAndSupersededDueToAnotherOperation", "from": 2}]'
expect 0 "$cloud_program" scale web --no-wait --worker-nodes 2
cloud_steer faults '[]'
cloud_is 'lb["provisioningState"]' Succeeded
cloud_is '{bool(one["etag"]) for one in requests if "/loadBalancers/" in one["path"]}' '{True}'
has_members "['manager-1', 'worker-1', 'worker-2']" 3

# Workers are lost, and their successors may get each other's addresses.
cloud_steer remove "$(cloud_ask 'json.dumps([one["name"] for one in state["virtualMachines"] if "worker" in one["name"]])')"
swarm web 2 'load_balancer: {drain_s: 0, ports: [80, {port: 81, to: 80}]}'
change web
has_members "['manager-1', 'worker-1', 'worker-2']" 3

# Stopped nodes stay members, and the balancer can be changed meanwhile.
expect 0 "$cloud_program" stop web
swarm web 2 'load_balancer: {drain_s: 0}'
change web
cloud_is 'rules, [set(one.values()) for one in look("balancers").values()]' "([(80, 80)], [{'unhealthy'}])"
expect 0 "$cloud_program" start --no-wait web
cloud_is '[set(one.values()) for one in look("balancers").values()]' "[{'healthy'}]"

# A new node takes its address from the entry of one that is gone. What others have put into the pool stays.
by_hand=$(cloud_ask '(lambda entries: json.dumps({"properties": {"loadBalancerBackendAddresses": entries + [
    {"name": name, "properties": {**entries[0]["properties"], "ipAddress": "%s.%d" % (prefix, int(last) + step)}}
    for prefix, _, last in [max(pool["worker-1"], pool["worker-2"], key=lambda one: (len(one), one)).rpartition(".")]
    for name, step in (("gone", 1), ("theirs", 9))]}}))(lb["backendAddressPools"][0]["properties"]["loadBalancerBackendAddresses"])')
cloud_request -o /dev/null -X PUT -H 'Authorization: Bearer simulated-token' --data-raw "$by_hand" \
    "$cloud_url$(cloud_ask 'lb["backendAddressPools"][0]["id"]')?api-version=2023-09-01"
expect 0 "$cloud_program" scale web --no-wait --worker-nodes 3
cloud_is 'sorted(pool)' "['manager-1', 'theirs', 'worker-1', 'worker-2', 'worker-3']"

# Somebody deletes it: the new one has the same address.
cloud_steer remove "$(cloud_ask 'json.dumps([state["loadBalancers"][0]["id"]])')"
cloud_is "lb, len(state['virtualMachines'])" '(None, 4)'
swarm web 3 'load_balancer: {drain_s: 0}'
change web
has_members "$all" 4
equal "$(address web)" "$public"

# It becomes an internal one, at the end of the manager's subnet and in all zones; and it is turned off.
swarm web 3 'load_balancer: {drain_s: 0, internal: true}'
change web
has_members "$all" 4
cloud_is 'frontend["properties"]["privateIPAddress"], frontend["zones"], len(state["publicIPAddresses"])' "('$(address web)', ['1', '2', '3'], 4)"
swarm web 3 ''
change web
cloud_is 'lb, probes' '(None, [])'

# In an existing subnet, with private nodes. Its address is none that the subnet's owner has.
subnet=$(cloud_ask 'state["virtualNetworks"][0]["properties"]["subnets"][0]["id"]')
swarm guest 1 'public_ip: false, load_balancer: {drain_s: 0, internal: true}' "subnet_id: $subnet"
cloud_deploy 0 guest
contains "$err" "their subnet needs a NAT gateway"
has_members "$both" 2
id=$(identity) private=$(address guest) first_state=$MEMORIES_STATE_DIR

# `recover` finds the balancer, its address and its members, and tells what differs.
recover_from "$test_dir/guest.yaml"
equal "$(address "$id")" "$private"
expect 0 memories plan --deployment "$id" "$test_dir/guest.yaml"
case $out in *balancer* | *member/*) fail "to be changed: $out" ;; esac
swarm other 1 'public_ip: false, load_balancer: {drain_s: 0, internal: true, ports: [{port: 81, to: 80}]}' "subnet_id: $subnet"
recover_from "$test_dir/other.yaml"
contains "$err" "balancer: ports differs from the configuration"
expect 0 memories delete "$id"
MEMORIES_STATE_DIR=$first_state
cloud_gone web

# Its address counts against the quota before anything is created.
cloud_steer settings '{"quotas": {"StandardSkuPublicIpAddresses": 2}}'
swarm web 1 'load_balancer: true'
cloud_forget
if "$cloud_program" deploy --no-wait "$test_dir/web.yaml" 2>"$test_dir/refused"; then fail "beyond the quota"; fi
contains "$(cat "$test_dir/refused")" "need 3 more"
cloud_is "$changes" '[]'
equal "$(cat "$test_dir/azure.log")" ""
