#!/bin/sh
# life.sh - a cluster on hosts: it outlives a power cut and a lost host, and leaves the hosts as they were
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"

hosts_network "$@"
hosts_start 4
cd "$test_dir"
for number in 1 2 3; do
    host_install $number etcd-server nftables
    on_host $number systemctl --quiet disable --now etcd
    host_files $number >before$number
done

# configure HOSTS
configure() {
    printf '%s\n' 'topology: consensus' 'provider: ssh' 'config:' "  hosts: [$1]" '  consensus: {min_nodes: 3}' >cluster.yaml
}
status() { memories status cluster --json 2>/dev/null || :; }
is_running() { status | finds '"status": *"running"'; }
host_of() { memories exec cluster --node "$1" -- cat /etc/hostname; }

configure 'admin@host1, "ssh://root@10.0.0.12:22", {ssh: host3, address: 10.0.0.13}'
expect 0 memories deploy cluster.yaml --name cluster
equal "$(host_of node1) $(host_of node2) $(host_of node3)" "host1 host2 host3"

echo "a status is one command on each host, beside its relay"
: >"$hosts_dir/ssh_calls"
is_running
equal "$(grep -cv '^-G' "$hosts_dir/ssh_calls")" 6
equal "$(status | jq -r '[.space[] | select(.free_bytes > 0) | .node] | unique | join(" ")')" "node1 node2 node3"

echo "it tells of a host that has missed a change of the firewall"
expect 0 memories status cluster
echo "$err" | lacks "firewall rules"
on_host 2 'sed -i "s/, 10.0.0.13//" /usr/local/lib/memories_*/firewall.nft'
expect 0 memories status cluster
contains "$err" "have different firewall rules"

echo "a silent host is unknown, and its node needs a free one"
host_cut_power 3
printf 'Host host3\nConnectTimeout 1\n' >>"$hosts_dir/ssh_config"
status | finds '"state": *"unknown"'
expect 2 memories heal cluster --node node3 --forget --yes
contains "$err" "no host is free for node3"

echo "a rule that leaves this machine out does not keep it from the members, also beside that host"
echo '  network: {security: {rules: [{name: etcd, protocol: tcp, ports: ["2379"], source_ranges: [192.0.2.0/24]}]}}' >>cluster.yaml
expect 0 memories update cluster cluster.yaml --timeout 90
equal "$(status | jq -c '[.members[] | select(.healthy).name]')" '["node1","node2"]'

echo "hosts are added and reordered meanwhile, and no node moves"
configure 'host4, host3, "ssh://root@10.0.0.12:22", admin@host1'
expect 0 memories update cluster cluster.yaml
contains "$err" "node3 is down or unreachable"
expect 0 memories heal cluster --node node3 --forget --yes
equal "$(host_of node1) $(host_of node2) $(host_of node3)" "host1 host2 host4"

echo "the host that was given up returns, harms nothing, and is cleaned with the others"
host_boot 3
sed -i /ConnectTimeout/d "$hosts_dir/ssh_config"
wait_until 60 on_host 3 pgrep -x etcd
wait_until 60 is_running
expect 0 memories plan --deployment cluster cluster.yaml
contains "$out$err" "host3 still has an old node that was replaced"
eval "$(memories env cluster)"
expect 0 memories recover --state-dir other "$MEMORIES_DEPLOYMENT" cluster.yaml
equal "$(memories exec --state-dir other "$MEMORIES_DEPLOYMENT" --node node3 -- cat /etc/hostname)" host4
expect 0 memories delete cluster --yes
echo "$out" | lacks "may still exist"
for number in 1 2 3; do host_files $number | diff before$number -; done
