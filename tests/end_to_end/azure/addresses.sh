#!/bin/sh
# addresses.sh - how a machine on Azure gets its static address: later, again, after a kill, and beyond the quota
#
# Nothing runs on these nodes. static_ips.sh has those on which something does.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/azure.sh"

cloud_alone
start_azure
cloud_steer role "$(cat "$srcdir/docs/providers/azure-role.json")"
export MEMORIES_CONSISTENT_AFTER_S=1 # what is removed here is gone, and not too new to be seen

machine() { cloud_ask 'state["virtualMachines"][0]["properties"]["vmId"]'; }
address() { cloud_ask 'state["publicIPAddresses"][0]["properties"]["ipAddress"]'; }
run() { expect 0 "$cloud_program" "$@" --no-wait; }
id_of() { memories show "$1" --json | sed 's/.*"deployment_id": *"\([^"]*\)".*/\1/'; }

# has_address NAME: the one address that is paid for is the reserved one, and the node has it
has_address() {
    cloud_is '[(one["tags"]["memories-key"], "ipConfiguration" in one["properties"]) for one in state["publicIPAddresses"]]' \
        "[('address/node1', True)]"
    expect 0 memories show "$1" --json
    contains "$out" "\"address\":\"$(address)\""
}

# recovers NAME FILE: without its record, the deployment is found to be as the file says
recovers() {
    id=$(id_of "$1")
    rm -f "$MEMORIES_STATE_DIR"/memories.db*
    expect 0 memories recover "$id" "$2" --name "$1"
    expect 0 memories plan --deployment "$1" "$2"
    contains "$out" ": 0 operations"
}

without_watchdog
# killed_at ACTION COMMAND…: Azure does what the first such request asks for, and the program is killed before the answer
killed_at() {
    cloud_steer faults "[{\"action\": \"$1\", \"kind\": \"hold\"}]"
    shift
    "$cloud_program" "$@" --no-wait >"$test_dir/killed" 2>&1 &
    wait_until 20 is_held
    kill -KILL $!
    wait $! 2>/dev/null || true
    cloud_steer faults '[]'
}
is_held() { [ "$(cloud_look held)" != 0 ]; }

cloud_config plain 'vm_size: Standard_D2s_v5'
cloud_config static 'vm_size: Standard_D2s_v5, network: {static_ips: true}'

# ---- A new node has its address before its machine is created ----

cloud_deploy 0 static
cloud_is '[call.partition(".")[0] for call in calls if call.endswith(".createOrUpdate")][-2:]' \
    "['networkInterfaces', 'virtualMachines']"
has_address static
first=$(machine)
recovers static "$test_dir/static.yaml"
run update static "$test_dir/plain.yaml"
recovers static "$test_dir/plain.yaml"
equal "$(machine)" "$first"
cloud_gone static

# ---- On and off later: the same machine ----

cloud_deploy 0 plain
first=$(machine)
run update plain "$test_dir/static.yaml"
has_address plain
recovers plain "$test_dir/static.yaml"
# Its private address does not become a fixed one because its command names an address now.
sed 's/infinity/"%r"/' "$test_dir/static.yaml" >"$test_dir/told.yaml"
run update plain "$test_dir/told.yaml"
cloud_shows "$(address)" || fail "%r is not $(address)"
recovers plain "$test_dir/told.yaml"
reserved=$(address)
# It gets back an address that somebody has taken from it, and runs on.
cloud_steer dissociate "$(cloud_ask 'json.dumps([state["publicIPAddresses"][0]["name"]])')"
expect 0 memories plan --json --deployment plain "$test_dir/told.yaml"
contains "$out" "has lost its static address"
contains "$out" '"restarts":[]'
cloud_forget
run update plain
has_address plain
cloud_is '[call for call in calls if call.startswith("virtualMachines.") and call not in looks]' '[]'
run update plain "$test_dir/plain.yaml"
recovers plain "$test_dir/plain.yaml"
equal "$(machine) $(address)" "$first $reserved"

# ---- It stays for another machine, also in another zone, and comes back when somebody has deleted it ----

zone=$(cloud_ask 'int(state["virtualMachines"][0]["zones"][0]) % 3 + 1')
run update plain "$test_dir/static.yaml" --set "config.zone=\"$zone\"" --allow-data-loss
run resume plain # without waiting, an update that replaces a node is only recorded
different "$(machine)" "$first" "the machine is the same"
equal "$(address)" "$reserved"
has_address plain
cloud_steer remove "$(cloud_ask 'json.dumps([state["publicIPAddresses"][0]["name"]])')"
run update plain
has_address plain

# A recovered address is known to be gone at once, although its record is new.
recovers plain "$test_dir/static.yaml"
run update plain
cloud_steer remove "$(cloud_ask 'json.dumps([state["publicIPAddresses"][0]["name"]])')"
MEMORIES_CONSISTENT_AFTER_S=120 expect 0 memories show plain --json
contains "$out" '"state":"lost"'
cloud_gone plain

# ---- Members that exist keep the addresses that they have ----

printf '{topology: consensus, provider: azure, config: {region: westeurope, %s}}' \
    'consensus: {algorithm: raft, min_nodes: 3}, network: {static_ips: true}' >"$test_dir/members.yaml"
ids='[[one["properties"][name] for one in state[kind]]
      for kind, name in (("virtualMachines", "vmId"), ("publicIPAddresses", "ipAddress"))]'
run deploy --name members "$test_dir/members.yaml" --set config.network.static_ips=false
were=$(cloud_ask "$ids")
run stop members # nothing runs on them, so that they could not take turns
run update members "$test_dir/members.yaml"
run start members
cloud_is "$ids" "$were"
cloud_shows "https://$(address):" || fail "no member advertises $(address)"
recovers members "$test_dir/members.yaml"
cloud_gone members

# ---- Killed between the steps; whoever only looks does not end them ----

for action in virtualMachines.createOrUpdate networkInterfaces.createOrUpdate; do
    cloud_deploy 0 plain
    run update plain "$test_dir/static.yaml"
    cloud_steer remove "$(cloud_ask 'json.dumps([state["virtualMachines"][0]["name"]])')"
    killed_at $action resume plain --allow-data-loss
    expect 0 memories show plain
    run resume plain
    has_address plain
    cloud_gone plain
done

for action in publicIPAddresses.update networkInterfaces.createOrUpdate publicIPAddresses.delete; do
    cloud_deploy 0 plain
    killed_at $action update plain "$test_dir/static.yaml"
    run resume plain
    has_address plain
    cloud_gone plain
done

# In a resource group that stays, the former address is found by its tags.
cloud_request -o /dev/null -X PUT -H 'Authorization: Bearer simulated-token' -H 'Content-Type: application/json' \
    --data '{"location": "westeurope"}' "$cloud_url/subscriptions/$AZURE_SUBSCRIPTION_ID/resourceGroups/shared?api-version=2022-09-01"
cloud_config guest 'network: {resource_group: shared}'
cloud_deploy 0 guest
killed_at networkInterfaces.createOrUpdate update guest --set network.static_ips=true
expect 0 "$cloud_program" delete guest
cloud_is 'list(state)' "['resourceGroups']"
cloud_request -o /dev/null -X DELETE "$cloud_url/simulator/world"

# ---- No room, and too small a quota ----

cloud_steer settings '{"exhausted": ["westeurope-1", "westeurope-3"]}'
cloud_deploy 0 static
has_address static
cloud_gone static
cloud_steer settings '{"exhausted": ["westeurope-1"]}'
cloud_deploy 0 members
cloud_is '["ipConfiguration" in one["properties"] for one in state["publicIPAddresses"]]' '[True, True, True]'
cloud_gone members

cloud_steer settings '{"exhausted": [], "quotas": {"StandardSkuPublicIpAddresses": 2}}'
cloud_deploy 1 members
contains "$err" "quota allows 2 StandardSkuPublicIpAddresses"
contains "$err" "request a quota increase"
cloud_is 'state, calls.count("virtualMachines.createOrUpdate")' '({}, 0)'

# A node that would have two addresses for a moment stays as it is.
cloud_steer settings '{"quotas": {"StandardSkuPublicIpAddresses": 1}}'
cloud_deploy 0 plain
were=$(cloud_ask "$ids")
expect 1 "$cloud_program" update --no-wait plain "$test_dir/static.yaml"
contains "$err" "az network list-usages"
cloud_is "$ids" "$were"
run update plain "$test_dir/plain.yaml"
cloud_is "$ids" "$were"
cloud_gone plain
equal "$(cat "$test_dir/azure.log")" ""
