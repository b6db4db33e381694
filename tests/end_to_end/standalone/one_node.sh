#!/bin/sh
# one_node.sh - whoever asks a standalone for more nodes is told of the swarm
. "${srcdir:-.}/tests/env.sh"

on_hosts() {
    echo "{topology: standalone, provider: ssh, config: {hosts: [$1], workload: {command: sleep 600}}}" >"$test_dir/a.yaml"
    expect 0 memories validate "$test_dir/a.yaml"
}

on_hosts "one.invalid, two.invalid"
contains "$err" "the other hosts are only spares that \`memories heal\` can move it to; to run the workload on all hosts, deploy it with topology: swarmed"
on_hosts one.invalid
echo "$err" | lacks spares

echo '{topology: standalone, provider: local, config: {workload: {command: sleep 600}}}' >"$test_dir/a.yaml"
expect 0 memories deploy "$test_dir/a.yaml" --name a
expect 2 memories scale a --worker-nodes 2
contains "$err" "the same workload on several nodes, use topology: swarmed"
expect 3 memories update a --set workload.replicas=2
contains "$err" "deploy this workload with topology: swarmed"
expect 0 memories delete a
