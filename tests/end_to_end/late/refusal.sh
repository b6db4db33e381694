#!/bin/sh
# refusal.sh - a provider that knows no addresses and names no address_resource: its users and its author are told
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/late/lib.sh"
install_lease 's|, "address_resource": "port/" + node\["name"\]||; s/all(map(shutil.which, .*))/True/; s/, abi_minor=5//'

echo "a cluster is refused with the provider's name and a remedy"
for command in plan deploy; do
    expect 3 memories $command cluster.yaml
    contains "$err" "there is no address for node node1"
    contains "$err" "provider lease learns a node's address only after creating the node"
    contains "$err" "ask the author of lease to declare an \`address_resource\`"
done
[ ! -e "$MEMORIES_STATE_DIR/lease" ] || fail "something was created"

echo "a node that needs no address is still planned"
printf '%s\n' 'topology: standalone' 'provider: lease' 'config: {workload: {command: [sleep, infinity]}}' >idle.yaml
expect 0 memories plan idle.yaml

echo "check gives advice, and fails only for a configuration that needs the addresses"
expect 0 memories-plugin check --only prepare plugins/provider-lease.exec
contains "$out" \
    "advice prepare: prepare: the address of node1 is null after \`prepare\`, so neither a cluster nor a service"
contains "$out" "as the node's \`address_resource\` (documents.md), or write a machine driver"
expect 1 memories-plugin check --only prepare --config cluster.yaml plugins/provider-lease.exec
contains "$out" "to declare an \`address_resource\`"
