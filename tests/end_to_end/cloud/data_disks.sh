#!/bin/sh
# data_disks.sh [CLOUD] - a real etcd cluster on a simulated cloud outlives its machines, also all of them at once
. "${srcdir:-.}/tests/env.sh"
cloud=${1:-gcp}
# shellcheck source=tests/end_to_end/lib/gcp.sh
. "$srcdir/tests/end_to_end/lib/$cloud.sh"

for program in etcd etcdctl; do command -v $program >/dev/null || skip "$program is not installed"; done
cloud_machines "$cloud"
"start_$cloud"

# objects KEY: what the cloud tells of the resources whose keys begin so
objects() {
    memories show group --json | python3 -c 'import json, sys
print(*sorted(r["key"] + "=" + json.dumps(r["outputs"], sort_keys=True)
              for r in json.load(sys.stdin)["resources"] if r["key"].startswith(sys.argv[1])))' "$1"
}
client() { (eval "$(memories env group)" && exec etcdctl "$@"); }
members() { client member list | cut -d , -f 1,3 | sort -k 2; }

echo "{topology: consensus, provider: $cloud, config: {region: $cloud_region, consensus: {min_nodes: 3},
    network: {static_ips: true}}}" >"$test_dir/group.yaml"
expect 0 memories deploy --name group "$test_dir/group.yaml"
expect 0 client put colour green
disks=$(objects disk/) machines=$(objects node/) founders=$(members)
contains "$disks" disk/node3=

cloud_lose node1 node2 node3
expect 0 memories status group
contains "$out" "the data of node1, node2, node3 is kept on their disks"
case $out in *"data is lost"*) fail "$out" ;; esac
expect 0 memories heal group
contains "$err" "removed machine's key"
equal "$(client get colour --print-value-only)" green
equal "$(members)" "$founders"
equal "$(objects disk/)" "$disks"
different "$(objects node/)" "$machines" "the machines are new"

# Each command that replaces a machine warns of its key.
cloud_lose node1
expect 0 memories start group
contains "$err" "removed machine's key"

# Sound members that are named take turns, and stay members.
machines=$(objects node/node2)
expect 0 memories heal group --node node1 --node node2
different "$(objects node/node2)" "$machines" "it was named"
equal "$(members)" "$founders"
equal "$(objects disk/)" "$disks"

# With a new disk it is a new member, and gets the data from the others.
expect 0 memories heal group --node node3 --new-disk
echo "$err" | lacks "removed machine's key"
await_healthy 3 group
different "$(members)" "$founders" "node3 has joined anew"
equal "$(client get colour --print-value-only)" green
gone group
