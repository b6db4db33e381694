#!/bin/sh
# life.sh - deployments on Google Cloud, from their first request to their last, against the simulator; its instances
# are machines that run what they were told
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"
. "$srcdir/tests/end_to_end/lib/cloud_life.sh"

cloud_machines
start_gcp

# ---- The guide's examples ----

expect 0 memories deploy --provider gcp --name standalone "$srcdir/examples/standalone.yaml" --set config.region=us-west1 --set config.zone=us-west1-a \
    --set config.machine_type=e2-standard-4
contains "$out" "Status: running"
# The node has its own name, not that of its lease.
wait_until 60 grep -q 'memories: host node1;' "$MEMORIES_TEST_MACHINES"/*/console
cloud_is '[(d["boot"], d["autoDelete"], d["diskSizeGb"]) for d in state["instances"][0]["disks"]]' "[(True, True, '20'), (False, False, '100')]"
# Everything bears the deployment's marks, and nodes and disks its label.
cloud_is 'all("memories-deployment=" in thing["description"] for kind, things in state.items() if kind != "disks" for thing in things)' True
cloud_is '{thing["labels"]["memories-deployment"] for kind in ("instances", "disks") for thing in state[kind]} == {state["networks"][0]["name"]}' True

# A look asks for what nothing else proves to be there; to look again changes nothing.
cloud_forget
expect 0 memories show standalone --json
cloud_is 'sorted(calls)' "['firewalls.list', 'instances.aggregatedList']"
contains "$out" '"public_ip":"198.51.100.'

# Switched off and on it is the same instance with the same private address, and another public one.
same='[(one["id"], one["status"], one["networkInterfaces"][0]["networkIP"]) for one in state["instances"]]'
was=$(cloud_ask "$same")
expect 0 memories stop standalone
cloud_is 'state["instances"][0]["status"], "natIP" in state["instances"][0]["networkInterfaces"][0]["accessConfigs"][0]' "('TERMINATED', False)"
expect 0 memories start standalone
cloud_is "$same" "$was"
gone standalone

# ---- Changed in place: what it runs, its type, what is let in ----

changes_in_place 'machine_type: e2-standard-2' "$same"
cloud_is 'state["instances"][0]["machineType"].rpartition("/")[2], state["firewalls"][0]["allowed"]' \
    "('e2-standard-2', [{'IPProtocol': 'tcp', 'ports': ['80', '443']}, {'IPProtocol': 'tcp', 'ports': ['22']}])"
gone words

# ---- What a node has been given is nobody else's business once the node has it ----

hiding_is_refused instances.setMetadata
secrets_get_hidden
gone served

# ---- A second disk ----

expect 0 "$cloud_program" deploy --no-wait --provider gcp --name hardware "$srcdir/examples/custom-hardware.yaml" --set config.region=us-west1
cloud_is '[(d["deviceName"], d["diskSizeGb"], d["autoDelete"]) for d in state["instances"][0]["disks"]]' \
    "[('memories-root', '100', True), ('memories-data', '500', False)]"
contains "$(cloud_ask 'user_data(state["instances"][0])["bootcmd"][-1][2]')" '/dev/disk/by-id/google-memories-data'
gone hardware

# ---- Members find each other, and keep what they have through stop and start ----

if command -v etcd >/dev/null; then
    group_forms_and_stops 5
    cloud_is 'sorted(one["zone"][-1] for one in state["instances"])' "['a', 'a', 'b', 'b', 'c']"
    cloud_is '{one["status"] for one in state["instances"]}' "{'TERMINATED'}"
    group_comes_back
    gone group
else
    skip_part "etcd is not installed"
fi

# ---- Into a subnet that is there ----

cloud_config host 'network: {security: {rules: [{name: web, protocol: tcp, ports: ["80"], source_ranges: [0.0.0.0/0]}]}}'
cloud_deploy 0 host
cloud_config guest "subnetwork: $(cloud_ask 'state["subnetworks"][0]["selfLink"].partition("/v1/")[2]')"
cloud_deploy 0 guest
cloud_is 'len(state["networks"]), len(state["subnetworks"]), len(state["instances"])' "(1, 1, 2)"
cloud_is 'len({one["networkInterfaces"][0]["networkIP"] for one in state["instances"]})' 2
expect 0 memories delete guest
cloud_is 'len(state["instances"])' 1

# ---- Into a network that is there: in a subnet of its own, whose addresses nobody has ----

network=$(cloud_ask 'state["networks"][0]["selfLink"].partition("/v1/")[2]')
cloud_config guest "vpc_network: $network, network: {cidr: 10.0.0.0/16}"
cloud_deploy 3 guest
contains "$err" "is not free: it overlaps the network's subnet $(cloud_ask 'state["subnetworks"][0]["name"]')"
cloud_config guest "vpc_network: $network"
cloud_deploy 0 guest
cloud_is 'len(state["networks"]), sorted(one["ipCidrRange"].split(".")[1] for one in state["subnetworks"])' "(1, ['0', '1'])"
cloud_is 'len({one["networkInterfaces"][0]["network"] for one in state["instances"]})' 1
cloud_forget
expect 0 "$cloud_program" update --no-wait guest "$test_dir/guest.yaml"
cloud_is '[one for one in calls if one.endswith(("insert", "Insert", "patch", "delete"))]' '[]'
expect 0 memories delete guest
cloud_is 'len(state["subnetworks"])' 1
gone host
equal "$(cat "$test_dir/gcp.log")" ""
