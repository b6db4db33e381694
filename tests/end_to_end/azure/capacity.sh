#!/bin/sh
# capacity.sh - no room at Azure: nodes go to another zone, and none gets the majority of a group when it need not
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
cloud_config plain 'vm_size: Standard_D2s_v5'
zones='sorted(zone for one in state["virtualMachines"] for zone in one["zones"])'
full() { cloud_steer settings "{\"exhausted\": [$1]}"; }

# Azure accepts the request, and the change ends with the error; what came of it is removed.
full '"westeurope-1", "westeurope-3"'
cloud_deploy 0 plain
cloud_is "$zones" "['2']"
cloud_is 'len(state["disks"]), len(state["networkInterfaces"]), len(state["publicIPAddresses"])' '(2, 1, 1)'
cloud_gone plain

# Or refuses it at once.
full ''
refused() { printf '{"action": "virtualMachines.createOrUpdate", "kind": "capacity", "zone": "%s", "count": 0}' "$1"; }
cloud_deploy 0 plain "$(refused 1), $(refused 3)"
cloud_is "$zones" "['2']"
cloud_gone plain

# A zone that somebody asked for is no other one.
cloud_config asked 'vm_size: Standard_D2s_v5, zone: "1"'
full '"westeurope-1"'
cloud_deploy 1 asked
contains "$err" "ZonalAllocationFailed"
cloud_is state '{}'

# Nor is one where a node has been stopped, and its room taken by others.
full ''
cloud_deploy 0 plain
expect 0 "$cloud_program" stop plain
cloud_is '[one["properties"]["provisioningState"] for one in state["virtualMachines"]]' "['Succeeded']"
full '"westeurope"'
expect 1 "$cloud_program" start --no-wait plain
contains "$err" "AllocationFailed"
full ''
expect 0 "$cloud_program" start --no-wait plain
cloud_gone plain

# A node that is made anew gets the newest version of the image when the one that was chosen for it has been withdrawn.
version='[one["properties"]["storageProfile"]["imageReference"]["version"] for one in state["virtualMachines"]]'
cloud_deploy 0 plain
cloud_is "$version" "['24.04.202612010']"
cloud_steer settings '{"deprecated": ["24.04.202612010"]}'
expect 0 memories plan --deployment plain "$test_dir/plain.yaml"
contains "$out" "0 operations"
cloud_steer remove "$(cloud_ask 'json.dumps([one["name"] for one in state["virtualMachines"]])')"
MEMORIES_CONSISTENT_AFTER_S=1 expect 0 "$cloud_program" resume plain --allow-data-loss --no-wait # it is gone, not hidden
contains "$err" "server:24.04.202612010 is no longer available: new nodes use the newest version of that image"
cloud_is "$version" "['24.04.202612150']"
cloud_steer settings '{"deprecated": []}'
cloud_gone plain

# A member's public address is in its zone. It moves too, although its interface holds it.
printf '{topology: consensus, provider: azure, config: {region: westeurope, consensus: {min_nodes: 3}}}' >"$test_dir/members.yaml"
# members_avoid ZONE: each of three machines has a public address in its own zone, which is another one
members_avoid() {
    cloud_is "len($zones), '$1' in $zones" '(3, False)'
    cloud_is 'sorted(one["zones"][0] for one in state["publicIPAddresses"] if "ipConfiguration" in one["properties"])' \
        "$(cloud_ask "$zones")"
    cloud_is 'len(state["publicIPAddresses"]), len(state["networkInterfaces"])' '(3, 3)'
}
full '"westeurope-1"'
cloud_deploy 0 members
members_avoid 1
cloud_gone members

# Machines that are made together go elsewhere together or alone.
printf '{topology: swarmed, provider: azure, config: {region: westeurope, swarm: {manager_nodes: 1, worker_nodes: 6}}}' >"$test_dir/swarm.yaml"
full '"westeurope-2"'
cloud_deploy 0 swarm
cloud_is 'len(state["virtualMachines"]), "2" in '"$zones" "(7, False)"
cloud_gone swarm
equal "$(cat "$test_dir/azure.log")" ""
