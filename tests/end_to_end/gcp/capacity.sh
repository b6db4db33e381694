#!/bin/sh
# capacity.sh - no room at Google: nodes go to another zone, and none gets the majority of a group when it need not
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/gcp.sh"

cloud_alone
start_gcp
cloud_config plain ''
zones='sorted(one["zone"].rpartition("/")[2] for one in state["instances"])'
full() { cloud_steer settings "{\"exhausted\": [$1]}"; }

# Google accepts the request, and the operation ends with the error.
full '"us-west1-a", "us-west1-c"'
cloud_deploy 0 plain
cloud_is "$zones" "['us-west1-b']"
cloud_forget
expect 0 "$cloud_program" resume plain --no-wait
cloud_is '[call for call in calls if not call.endswith((".get", "List", ".list"))]' '[]'
cloud_gone plain

# Or refuses it at once.
full ''
refused() { printf '{"action": "instances.insert", "kind": "capacity", "zone": "us-west1-%s", "count": 0}' "$1"; }
cloud_deploy 0 plain "$(refused a), $(refused c)"
cloud_is "$zones" "['us-west1-b']"
cloud_gone plain

# A zone that somebody asked for is no other one.
cloud_config asked 'zone: us-west1-a'
full '"us-west1-a"'
cloud_deploy 1 asked
contains "$err" "try again later, or choose another zone or machine_type"
cloud_is state '{}'

# A node that is made anew gets the newest image of the family when the one that was chosen for it has been withdrawn.
full ''
image='[disk["sourceImage"].rpartition("/")[2] for disk in state["disks"] if "sourceImage" in disk]'
cloud_deploy 0 plain
cloud_is "$image" "['ubuntu-2404-noble-amd64-v20261201']"
cloud_steer settings '{"obsolete": ["ubuntu-2404-noble-amd64-v20261201"]}'
expect 0 memories plan --deployment plain "$test_dir/plain.yaml"
contains "$out" "0 operations"
cloud_steer remove "$(cloud_ask 'json.dumps([one["name"] for one in state["instances"]])')"
expect 0 "$cloud_program" resume plain --allow-data-loss --no-wait
contains "$err" "ubuntu-2404-noble-amd64-v20261201 is no longer available: new nodes use the newest version of that image"
cloud_is "$image" "['ubuntu-2404-noble-amd64-v20261215']"
cloud_steer settings '{"obsolete": []}'
cloud_gone plain

# Workers are spread by Google, over the zones that have room, or over the one that was asked for.
# The first of them has a data disk, and gets its zone beforehand.
full '"us-west1-b"'
printf '{topology: swarmed, provider: gcp, config: {region: us-west1, swarm: {manager_nodes: 1, worker_nodes: 4}}}' >"$test_dir/swarm.yaml"
cloud_deploy 0 swarm
cloud_is "$zones" "['us-west1-a', 'us-west1-a', 'us-west1-a', 'us-west1-a', 'us-west1-c']"
cloud_gone swarm
full ''
sed 's/config: {/&node_specs: {worker_specs: {zone: us-west1-b}}, /' "$test_dir/swarm.yaml" >"$test_dir/inone.yaml"
cloud_deploy 0 inone
cloud_is "$zones" "['us-west1-a', 'us-west1-b', 'us-west1-b', 'us-west1-b', 'us-west1-b']"
cloud_gone inone

# Members of a group go to another zone with their addresses, which the others know; no zone gets the majority of them.
if command -v etcd >/dev/null; then
    for members in 3 5; do
        printf '{topology: consensus, provider: gcp, config: {region: us-central1, consensus: {algorithm: raft, min_nodes: %s}}}' $members \
            >"$test_dir/members$members.yaml"
    done
    full '"us-central1-b"'
    cloud_deploy 0 members3
    cloud_is "$zones" "['us-central1-a', 'us-central1-c', 'us-central1-f']"
    cloud_is 'sorted(one["networkInterfaces"][0]["networkIP"] for one in state["instances"])' "['10.0.0.2', '10.0.0.3', '10.0.0.4']"
    cloud_gone members3
    full '"us-central1-a", "us-central1-c"'
    cloud_deploy 0 members5
    contains "$err" "if this zone fails, the cluster loses its quorum"
    cloud_is "max(($zones).count(zone) for zone in $zones)" 3
    cloud_is "sorted(set($zones))" "['us-central1-b', 'us-central1-f']"
    cloud_gone members5
else
    skip_part "etcd is not installed"
fi

equal "$(cat "$test_dir/gcp.log")" ""
