#!/bin/sh
# addresses.sh - static addresses on Google Cloud when something is in the way: quotas, permissions, other people
#
# Nothing runs on these nodes; static_ips.sh has a cluster that works.
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp

cloud_config static 'network: {static_ips: true}'
cloud_config plain ''
configs='state["instances"][0]["networkInterfaces"][0].get("accessConfigs", [])'

switch() { expect "$1" "$cloud_program" update --no-wait "$2" --set "network.static_ips=$3"; }
instance() { cloud_ask 'state["instances"][0]["name"]'; }
is_held() { [ "$(cloud_look held)" != 0 ]; }
forget_everything() { rm -f "$MEMORIES_STATE_DIR"/memories.db*; }

is_static() {
    cloud_is "[one['address'] for one in state['addresses']] == [one['natIP'] for one in $configs]" True
}

is_ephemeral() {
    cloud_is "'addresses' in state, [one['name'] for one in $configs]" "(False, ['External NAT'])"
    cloud_is '"memories-static-address" in json.dumps(state)' False
}

# role_without PATTERN: the custom role, but for the permissions that match
role_without() { cloud_steer role "$(grep -Ev "$1" "$srcdir/docs/providers/gcp-role.json")"; }

# ---- Quota ----

cloud_steer settings '{"quotas": {"STATIC_ADDRESSES": 0}}'
cloud_deploy 1 static
contains "$err" "may have 0 STATIC_ADDRESSES in us-west1, 0 are in use, and the nodes need 1 more"
contains "$err" "remove network.static_ips"
cloud_is state '{}'
cloud_deploy 0 plain
switch 1 plain true
contains "$err" STATIC_ADDRESSES
is_ephemeral
cloud_gone plain

# Somebody else takes the last address after the preflight.
cloud_steer settings '{"quotas": {}}'
printf '{topology: consensus, provider: gcp, config: {region: us-west1, network: {static_ips: true}}}' >"$test_dir/three.yaml"
cloud_deploy 1 three '{"action": "addresses.insert", "from": 3, "kind": "fail", "code": "QUOTA_EXCEEDED", "status": 403}'
contains "$err" "ask Google for a higher quota"
cloud_is state '{}'

# An address that the deployment has is not counted twice, with or without a record.
cloud_steer settings '{"quotas": {"STATIC_ADDRESSES": 1}}'
cloud_deploy 0 static
switch 0 static true
id=$(instance | sed 's/-node1$//')
forget_everything
expect 0 memories recover "$id" "$test_dir/static.yaml"
case $err in *"differs from the configuration"*) fail "it differs: $err" ;; esac

# A recovered address is known to be gone at once, although its record is new.
expect 0 "$cloud_program" update --no-wait "$id"
cloud_steer unreserve "[\"$(instance)\"]"
expect 0 memories show "$id" --json
contains "$out" '"state":"lost"'

# ---- Recovery without the address, or with another configuration ----

launched=$(cloud_look launched)
forget_everything
expect 0 memories recover "$id" "$test_dir/static.yaml"
contains "$err" "address/node1"
expect 0 "$cloud_program" update --no-wait "$id"
is_static
equal "$(cloud_look launched)" "$launched"

forget_everything
expect 0 memories recover "$id" "$test_dir/plain.yaml"
contains "$err" "address/node1"
expect 0 "$cloud_program" update --no-wait "$id" "$test_dir/plain.yaml"
is_ephemeral
cloud_gone "$id"

# ---- A node that is switched off, or has lost its address ----

cloud_deploy 0 plain
launched=$(cloud_look launched)
expect 0 "$cloud_program" stop plain
switch 0 plain true
is_static
cloud_is 'state["instances"][0]["status"]' TERMINATED
expect 0 "$cloud_program" start --no-wait plain
is_static

# The address is still reserved, and comes back with a restart.
gcp_detach "$(instance)"
expect 0 memories plan --json --deployment plain "$test_dir/static.yaml"
contains "$out" '"restarts":[{"node":"node1"'
switch 0 plain true
is_static

# The reservation has gone, and the instance still shows the address.
cloud_steer unreserve "[\"$(instance)\"]"
switch 0 plain true
is_static

# The update is killed while the instance has no access config, and somebody releases the address that looks unused.
switch 0 plain false
cloud_steer faults '[{"action": "instances.deleteAccessConfig", "kind": "hold"}]'
without_watchdog
"$cloud_program" update --no-wait plain --set network.static_ips=true >/dev/null 2>&1 &
updating=$!
wait_until 20 is_held
kill -9 "$updating"
wait "$updating" 2>/dev/null || true
cloud_steer faults '[]'
cloud_steer unreserve "[\"$(instance)\"]"
expect 0 "$cloud_program" resume --no-wait plain
is_static

# An update that has failed between the old and the new access config can be undone.
switch 0 plain false
role_without addAccessConfig
switch 1 plain true
contains "$err" "needs a role with the permission compute.instances.addAccessConfig"
cloud_steer role null
switch 0 plain false
is_ephemeral
cloud_is 'state["instances"][0]["status"]' RUNNING
equal "$(cloud_look launched)" "$launched"
cloud_gone plain

# ---- Other instances ----

# The first request finds no capacity, and later the node is replaced.
cloud_deploy 0 static '{"action": "instances.insert", "kind": "fail", "code": "ZONE_RESOURCE_POOL_EXHAUSTED", "status": 503}'
before=$(cloud_ask 'state["addresses"][0]["address"]')
expect 0 "$cloud_program" update static --allow-data-loss --set hardware.storage.root_volume.type=pd-ssd
cloud_is "${configs}[0]['natIP'], calls.count('addresses.insert'), calls.count('instances.delete')" "('$before', 1, 1)"
cloud_gone static

# A swarm's workers get none, and are still created by one request.
printf '{topology: swarmed, provider: gcp, config: {region: us-west1, network: {static_ips: true},
    swarm: {manager_nodes: 1, worker_nodes: 3}}}' >"$test_dir/swarm.yaml"
cloud_steer settings '{"quotas": {}}'
cloud_deploy 0 swarm
cloud_is 'len(state["addresses"]), calls.count("regionInstances.bulkInsert")' '(1, 1)'
cloud_gone swarm

# ---- Without the key ----

role_without 'AccessConfig|addresses\.(create|delete|get|use)'
expect 0 memories doctor gcp
contains "$out" "warning: permissions for static addresses: none of the required permissions is granted, so the following is unavailable: network.static_ips"
cloud_deploy 1 static
contains "$err" "needs a role with the permission compute.addresses.create"
cloud_is state '{}'

# What somebody else has done to the access config stays, and nothing asks for addresses.
cloud_deploy 0 plain
cloud_steer role null
gcp_detach "$(instance)"
cloud_forget
expect 0 "$cloud_program" update --no-wait plain --set 'workload={command: [sleep, 1d]}'
cloud_is "$configs" '[]'
cloud_gone plain
cloud_is '[call for call in calls if "ddresses" in call or "AccessConfig" in call]' '[]'
equal "$(cat "$test_dir/gcp.log")" ""
