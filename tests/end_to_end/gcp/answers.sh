#!/bin/sh
# answers.sh - a project as they really are: conditions in its policy, services that are off, starts that are refused
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp
cloud_config logged 'logging: {cloud_logging: {enabled: true}}'
cloud_config plain ''

# A conditional binding stays as it is, and Compute Engine is waited for until it knows the new account.
binding='{"role": "roles/viewer", "members": ["user:a@example.org"], "condition": {"title": "t", "expression": "true"}}'
cloud_steer policy "{\"version\": 3, \"bindings\": [$binding]}"
cloud_deploy 0 logged '{"action": "instances.insert", "kind": "fail", "code": "EXTERNAL_RESOURCE_NOT_FOUND", "status": 400,
    "message": "The resource memories-logged@memories-tests.iam.gserviceaccount.com of type serviceAccount was not found."}'
cloud_is 'calls.count("instances.insert"), state["networks"][0]["mtu"]' '(2, 1500)'
cloud_gone logged
cloud_is "look('policy')['bindings'] == [$binding]" True

cloud_steer settings '{"disabled": ["iam.googleapis.com"]}'
cloud_deploy 1 logged
contains "$err" "gcloud services enable iam.googleapis.com"
cloud_is 'calls.count("networks.insert")' 0
cloud_deploy 0 plain
cloud_forget
expect 1 "$cloud_program" update --no-wait --allow-data-loss plain --set config.logging.cloud_logging.enabled=true
contains "$err" "gcloud services enable iam.googleapis.com"
cloud_is '[call for call in calls if call.endswith((".create", ".delete"))]' '[]'
cloud_steer settings '{"disabled": []}'

# The lists that a throttled look has got are not asked for again.
cloud_forget
cloud_steer faults '[{"action": "routers.aggregatedList", "kind": "throttle", "message": "Rate Limit Exceeded"}]'
expect 0 memories recover --provider gcp
contains "$out" "node1 ready"
cloud_is '[calls.count(one) for one in ("routers.aggregatedList", "networks.list", "sinks.list")]' '[2, 1, 1]'

# Quotas of the whole project are known before anything is made. It has one network with one node of two processors.
over_quota() { # over_quota METRIC LIMIT CONFIGURATION WORDS
    cloud_steer settings "{\"quotas\": {\"$1\": $2}}"
    cloud_config over "$3"
    cloud_deploy 1 over
    contains "$err" "may have $2 $1 in all regions together, $4"
    cloud_is '[call for call in calls if call.endswith(".insert")]' '[]'
}
over_quota NETWORKS 1 '' "1 are in use, and the nodes need 1 more"
over_quota CPUS_ALL_REGIONS 3 '' "2 are in use, and the nodes need 2 more"
over_quota GPUS_ALL_REGIONS 0 'machine_type: g2-standard-4' "0 are in use, and the nodes need 1 more"
firewalls=$(cloud_ask 'len(state.get("firewalls", []))')
over_quota FIREWALLS "$firewalls" 'network: {security: {rules: [{name: web, protocol: tcp, ports: ["80"],
    source_ranges: [0.0.0.0/0]}]}}' "$firewalls are in use"
cloud_steer settings '{"quotas": {}}'

# Google's own MTU is too small for Docker, whichever key names the network.
own_network=$(cloud_ask 'state["networks"][0]["selfLink"].partition("/v1/")[2]')
cloud_request -o /dev/null -H 'Authorization: Bearer simulated-token' -d '{"name": "old", "autoCreateSubnetworks": true}' \
    "$cloud_url/compute/v1/projects/memories-tests/global/networks"
swarm_in() {
    printf '{topology: swarmed, provider: gcp, config: {region: us-west1, swarm: {manager_nodes: 1, worker_nodes: 1}, %s}}' \
        "$1" >"$test_dir/guest.yaml"
    expect 0 memories plan "$test_dir/guest.yaml"
}
for key in 'vpc_network: projects/memories-tests/global/networks/old' \
    'subnetwork: projects/memories-tests/regions/us-west1/subnetworks/old'; do
    swarm_in "$key"
    contains "$out$err" "the network's MTU is 1460, but Docker assumes 1500"
done
expect 0 "$cloud_program" deploy --no-wait --name guest "$test_dir/guest.yaml"
expect 0 memories status guest --trace-plugin swarmed
contains "$err" '"mtu":1460'
expect 0 memories delete guest
swarm_in "vpc_network: $own_network"
case $out$err in *MTU*) fail "a note about the MTU of a network that has 1500: $out$err" ;; esac
cloud_steer remove '["old"]'
cloud_gone plain

# What was refused is not searched for, so the roll-back comes to its end.
cloud_deploy 1 logged '{"action": "serviceAccounts.create", "kind": "refuse", "count": 0},
    {"action": "serviceAccounts.list", "kind": "refuse", "count": 0}'
cloud_is state '{}'

# Disks fit the machine's series, and a general series is preferred.
types='[one[key].rpartition("/")[2] for kind, key in (("instances", "machineType"), ("disks", "type")) for one in state[kind]]'
cloud_config new 'machine_type: n4-standard-2'
cloud_deploy 0 new
cloud_is "$types" "['n4-standard-2', 'hyperdisk-balanced', 'hyperdisk-balanced']"
expect 3 "$cloud_program" update --no-wait new --set config.machine_type=e2-medium
contains "$err" "e2-medium can't use a root disk of type hyperdisk-balanced"
cloud_gone new
cloud_config sized 'hardware: {cpu: {vcpus: 2}}'
expect 0 memories plan "$test_dir/sized.yaml"
contains "$out$err" "selected e2-medium"
cloud_config sized 'hardware: {cpu: {vcpus: 4}, memory: {ram: 16}}'
cloud_deploy 0 sized
cloud_is "$types" "['e2-standard-4', 'pd-balanced', 'pd-balanced']"

# A resize over the quota is refused while the node runs.
cloud_steer settings '{"quotas": {"CPUS": 6, "E2_CPUS": 0}}'
cloud_forget
expect 1 "$cloud_program" update --no-wait sized --set config.machine_type=e2-standard-8
contains "$err" "may have 6 CPUS in us-west1, 4 are in use, and the nodes need 4 more"
cloud_is 'calls.count("instances.stop")' 0
cloud_gone sized

# A refused start is told once, and moves nothing.
cloud_deploy 0 plain
expect 0 "$cloud_program" stop plain
cloud_forget
cloud_steer faults '[{"action": "instances.start", "kind": "refuse", "why": "quota", "count": 0}]'
expect 1 "$cloud_program" start --no-wait plain
contains "$err" QUOTA_EXCEEDED
cloud_is 'calls.count("instances.start")' 1
cloud_steer faults '[]'
expect 0 "$cloud_program" start --no-wait plain
cloud_is '[one["status"] for one in state["instances"]]' "['RUNNING']"
cloud_gone plain
equal "$(cat "$test_dir/gcp.log")" ""
