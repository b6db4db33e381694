#!/bin/sh
# clusters.sh - on a machine driver clusters grow, shrink, stop, and replace a machine
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hoster.sh"

hosts_network "$@"
hoster_start
cd "$test_dir"

status() { memories status "$1" --json | jq -r '[.status, (.members | map(select(.healthy)) | length)] | join(" ")'; }
states() { hoster_machines | jq -r 'map(.state) | unique | join(" ")'; }

echo "consensus"
printf '%s\n' 'topology: consensus' 'provider: hoster' 'config: {consensus: {min_nodes: 1, max_nodes: 5}}' >cluster.yaml
expect 0 memories deploy cluster.yaml --name cluster
eval "$(memories env cluster)"
etcdctl put crop wheat
expect 0 memories update cluster --set consensus.min_nodes=3
equal "$(status cluster) $(machine_count)" "running 3 3"

echo "its machines stay on where they could lose their addresses"
expect 0 memories stop cluster
contains "$err" "keeps running and is still billed"
equal "$(states)" running
expect 0 memories start cluster
equal "$(status cluster)" "running 3"

export HOSTER_KEEPS=yes
expect 0 memories update cluster
expect 0 memories stop cluster
equal "$(states)" stopped
expect 0 memories start cluster
equal "$(status cluster)" "running 3"

echo "a member that works is replaced, and members leave with their machines"
previous=$(machine_of node1 id)
expect 0 memories heal cluster --node node1 --yes
different "$(machine_of node1 id)" "$previous" "node1 has a new machine"
expect 0 memories update cluster --set consensus.min_nodes=1
equal "$(status cluster) $(machine_count)" "running 1 1"
eval "$(memories env cluster)"
equal "$(etcdctl get crop --print-value-only)" wheat
expect 0 memories delete cluster --yes

echo "postgres"
printf '%s\n' 'topology: postgres' 'provider: hoster' >database.yaml
expect 0 memories deploy database.yaml --name database
at_console node1 delete
expect 0 memories heal database --yes
equal "$(status database) $(machine_count)" "running 3 3"
expect 0 memories delete database --yes

echo "swarmed"
printf '%s\n' 'topology: swarmed' 'provider: hoster' 'config: {swarm: {manager_nodes: 1, worker_nodes: 1}}' >swarm.yaml
expect 0 memories deploy swarm.yaml --name swarm
expect 0 memories scale swarm --worker-nodes 2
at_console worker-1 delete
expect 0 memories heal swarm --allow-data-loss --yes
equal "$(status swarm) $(machine_count)" "running 3 3"
expect 0 memories delete swarm --yes
equal "$(machine_count)" 0
