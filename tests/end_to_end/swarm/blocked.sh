#!/bin/sh
# blocked.sh - a command names the swarm's port if a firewall keeps a new node from it
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/lib/machine.sh"
. "$srcdir/tests/end_to_end/lib/swarm.sh"
need_swarm

echo '{topology: swarmed, provider: local, config: {swarm: {manager_nodes: 1, worker_nodes: 1}, update: {watch_s: 0}}}' >"$test_dir/swarm.yaml"
expect 0 memories deploy "$test_dir/swarm.yaml" --json
id=$(pick 'd["deployment_id"]' "$out")
nsenter --net -t "$(engine_pid manager-1)" iptables -I INPUT ! -i lo -p tcp --dport 2377 -j DROP
expect 1 memories update "$id" --set swarm.worker_nodes=2 --no-rollback --timeout 300
contains "$err" "memories: port 2377 of manager-1 is blocked: manager-1 listens on that port, but no connection from worker-"
