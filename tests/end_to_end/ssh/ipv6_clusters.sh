#!/bin/sh
# ipv6_clusters.sh - a consensus and PostgreSQL on hosts that have only IPv6; a swarm and mixed families are refused
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/hosts.sh"
. "$srcdir/tests/end_to_end/lib/postgres_data.sh"
. "$srcdir/tests/end_to_end/lib/server.sh"

need_ipv6
# shellcheck disable=SC2119 # this test has no arguments
hosts_network
need_postgres_on_machines
hosts_start 3
cd "$test_dir"
export no_proxy='*'
all='"root@fd00::11", "root@fd00::12", "root@fd00::13"'
# write TOPOLOGY HOSTS KEYS
write() { echo "{topology: $1, provider: ssh, name: $1, config: {hosts: [$2], $3}}" >"$1.yaml"; }

write consensus 'host1, "root@fd00::12", host3' 'consensus: {min_nodes: 3}'
expect 3 memories plan consensus.yaml
contains "$err" "nodes can't mix IPv4 and IPv6: host1 has the address 10.0.0.11, and root@fd00::12 has fd00::12"
host_drop_ipv4 1 2 3
write swarmed "$all" 'swarm: {manager_nodes: 1, worker_nodes: 1}'
expect 1 memories plan swarmed.yaml
contains "$err" "a swarm needs IPv4, but the host's address is fd00::11"

echo "a host that its peers can't reach"
write consensus "$all" 'consensus: {min_nodes: 3}, server: {}'
host_install 2 nftables
on_host 2 "nft 'table inet owners { chain in { type filter hook input priority 0; tcp dport 2380 drop; }; }'"
expect 1 memories plan consensus.yaml
contains "$err" "root@fd00::11 can't reach [fd00::12]:2380"
on_host 2 nft delete table inet owners

echo "a consensus"
expect 0 memories deploy consensus.yaml
connect consensus
remember hail 'Hail on the maize'
expect 0 memories heal consensus --node node3
recalls maize hail
contains "$(MEMORIES_FORWARD=0 memories env consensus)" "https://[fd00::11]:2379"
expect 0 memories delete consensus

echo "PostgreSQL, and an application that uses it"
write postgres "$all" 'update: {watch_s: 0}'
expect 0 memories deploy postgres.yaml
mkdir app
write standalone '"root@fd00::13"' 'uses: [postgres], workload: {directory: ./app, command: [sleep, infinity]}'
expect 0 memories deploy standalone.yaml
# shellcheck disable=SC2016 # for the node
sql() { memories run standalone -- sh -c 'psql "$DATABASE_URL" -qAtc "$0"' "$1"; }
sql "CREATE TABLE orders AS SELECT 7"
expect 0 memories backup postgres postgres.backup
sql "DELETE FROM orders"
expect 0 memories restore postgres postgres.backup --yes
equal "$(sql 'TABLE orders')" 7
contains "$(memories status postgres)" "3 of 3 members are healthy"
