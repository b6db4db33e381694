#!/bin/sh
# check.sh - memories-plugin check rehearses late addresses as the core does, and finds an author's mistakes with them
. "${srcdir:-.}/tests/env.sh"
. "$srcdir/tests/end_to_end/late/lib.sh"
lease=plugins/provider-lease.exec

# finds_mistake SED_SCRIPT TEXT
finds_mistake() {
    install_lease "$1"
    expect 1 memories-plugin check --only create $lease
    contains "$out" "$2"
    contains "$out" "rule: Addresses"
}

echo "a correct provider passes, and no node is created with a placeholder"
install_lease 's/^def boot(.*/&\n    assert "240.0." not in json.dumps(bootstrap)/'
expect 0 memories-plugin check --json $lease
equal "$(printf '%s' "$out" | jq -c '[.cases[].findings[]]')" '[]'
if command -v etcd >/dev/null; then
    expect 0 memories-plugin check --config cluster.yaml --only prepare,lower,create $lease
    expect 0 memories-plugin call --config cluster.yaml $lease lower
    contains "$out" "https://240.0.0.3:2380"
else
    skip_part "etcd is not installed"
fi

echo "without update, a cluster could not be healed"
install_lease 's/^def update(/def forget_secrets(/'
expect 0 memories-plugin check --only prepare $lease
contains "$out" "because the plugin has no slot \`update\`, the other nodes of a cluster must then be replaced too"

echo "mistakes"
finds_mistake 's|"address_resource": "port/"|"address_resource": "nic/"|' \
    "the \`address_resource\` of node1 is nic/node1, which is not among the resources"
finds_mistake 's|"address_resource": "port/"|"address_resource": "node/"|' \
    "it is, or depends on, the node resource node/node1"
finds_mistake 's/"address": next_address/"ip": next_address/' "port/node1 is not ready, or has no output \`address\`"
finds_mistake 's/{"node": name}/{"node": name, "ip": request["choices"]["nodes"][name]["address"]}/; s/\["node"\]}/["ip"]}/' \
    "the input ip of port/node1 changes, which would replace that resource"
