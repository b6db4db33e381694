#!/bin/sh
# without_update.sh - if the other members can't learn a successor's address, `heal` refuses before it releases a node
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/late/lib.sh"
for program in etcd etcdctl; do command -v $program >/dev/null || skip "$program is not installed"; done
install_lease 's/^def update(/def forget_secrets(/'

expect 0 memories deploy cluster.yaml --name cluster
before=$(leased)

expect 1 memories heal cluster --node node2 --yes
equal "$(leased)" "$before"
contains "$err" "provider lease can't change existing nodes"
contains "$err" "node1, node3"
await_healthy 3 cluster

expect 0 memories delete cluster --yes
